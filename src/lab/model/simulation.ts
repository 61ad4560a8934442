import type { Act, Setup } from '../../sim/steered/script.ts';
import type { Milestone } from '../../sim/steered/traced-run.ts';

export type ChallengeName = 'two-at-once' | 'shorter-log' | 'unknown-write' | 'stale-read' | 'lost-write';

export type ChallengeCondition =
  | 'twoLeaders'
  | 'shorterLogWins'
  | 'unknownWrite'
  | 'unknownIsRead'
  | 'acknowledged'
  | 'leaderLacksWrite'
  | 'staleRead'
  | 'noViolation'
  | 'linearizable'
  | 'notLinearizable';

export interface Grade {
  readonly name: ChallengeName;
  readonly conditions: readonly { readonly id: ChallengeCondition; readonly isMet: boolean }[];
  readonly isSolved: boolean;
  /** The number of writes so far. */
  readonly writes: number;
}

/** Additions to the view and the controller for a simulated cluster. */

export interface MessageView {
  readonly id: number;
  readonly from: string;
  readonly to: string;
  readonly type: string;
  /** The sequence number of the message's send event. */
  readonly sent: number | null;
  readonly arrivesInMs: number;
}

/** The faults and calls of a sweep's run, and the operations that show a violation once it has happened. */
export interface ModuleStory {
  readonly steps: readonly { readonly ms: number; readonly text: string }[];
  readonly evidence: readonly string[];
}

export interface SimulatedView {
  readonly setup: Setup;
  /** Absent unless the run has the user's module. */
  readonly module?: ModuleStory;
  /** The current virtual time. `endMs` is the furthest time that this run has reached. */
  readonly ms: number;
  readonly endMs: number;
  /** The virtual time in milliseconds since the epoch, as used in events. */
  readonly date: number;
  /** The ratio of virtual time to real time. */
  readonly speed: number;
  readonly isPaused: boolean;
  /** The run is fast-forwarding to a target time. */
  readonly isSeeking: boolean;
  /** The run cannot go on: it has reached its limit, or a seed has violated an invariant. */
  readonly isOver: boolean;
  readonly isInLesson: boolean;
  /** Null unless the run is a challenge. */
  readonly grade: Grade | null;
  readonly hash: string;
  /** A link to the current moment. Null unless the run is paused. */
  readonly link: string | null;
  /** The node that handles the user's reads and writes. `seatText` describes it. */
  readonly seat: string;
  readonly seatText: string;
  readonly messages: readonly MessageView[];
  /** The names of the nodes whose disk is slow. */
  readonly slowDisks: readonly string[];
  /** Tells the user about a violated invariant, a limit, an invalid link or a disabled rule. */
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

/** The lesson, section or link that the simulated page opens first. */
export interface SimulateWish {
  readonly lesson?: string;
  readonly place?: string;
  readonly link?: string;
}
