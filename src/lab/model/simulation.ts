import type { Act, Setup } from '../../sim/steered/script.ts';
import type { Milestone } from '../../sim/steered/steered-run.ts';
import type { Grade } from './grade.ts';

/** What a page with a simulated cluster has beside the usual view and controller. */

export interface MessageView {
  readonly id: number;
  readonly from: string;
  readonly to: string;
  readonly type: string;
  /** The number of the event in which it was sent. */
  readonly sent: number | null;
  readonly arrivesInMs: number;
}

export interface SimulatedView {
  readonly setup: Setup;
  /** The virtual time, and the latest one that this run has reached. */
  readonly ms: number;
  readonly endMs: number;
  /** The virtual time as a date, which is what events have. */
  readonly date: number;
  /** Virtual time for each real second. */
  readonly speed: number;
  readonly isPaused: boolean;
  /** The run goes to a moment as fast as it can. */
  readonly isSeeking: boolean;
  /** The run cannot go on: it has reached its limit, or a seed has violated an invariant. */
  readonly isOver: boolean;
  readonly isInLesson: boolean;
  /** Null: the run is not that of a challenge. */
  readonly grade: Grade | null;
  readonly hash: string;
  /** The address of this moment. Null: the run is not paused. */
  readonly link: string | null;
  /** The node at which the person reads and writes, and a sentence about it. */
  readonly seat: string;
  readonly seatText: string;
  readonly messages: readonly MessageView[];
  /** What the person must know: a violated invariant, a limit, a bad link, or a rule that is off. */
  readonly notice: { readonly level: 'info' | 'error'; readonly text: string } | null;
}

export type Steer =
  | { readonly do: 'play' | 'pause' }
  | { readonly do: 'speed'; readonly speed: number }
  | { readonly do: 'next'; readonly until: Milestone }
  | { readonly do: 'seek'; readonly ms: number }
  | { readonly do: 'act'; readonly act: Act }
  | { readonly do: 'seat'; readonly name: string }
  | { readonly do: 'start'; readonly setup: Setup }
  | { readonly do: 'open'; readonly link: string };

/** With what the simulated page opens. */
export interface SimulateWish {
  readonly lesson?: string;
  readonly place?: string;
  readonly link?: string;
}
