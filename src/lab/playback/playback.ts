import { pageTime } from '../model/page-time.ts';
import type { TraceEvent } from '../../instruments/trace/events/event.ts';
import { flightsAt, type Flight, type InFlight } from './flights.ts';
import type { TimelineSpan } from '../model/view.ts';

/** Events arrive in batches a few times a second. The view lags by this much so that animations are smooth. */
export const LIVE_DELAY_MS = 500;

/** The available slow-motion factors. For example, 2 means half speed. */
export const SPEEDS = [1, 2, 5, 10, 20, 50] as const;

/** The target duration of a replay, which makes it slow enough to follow. */
const REPLAY_MS = 8000;

export type Mode = 'live' | 'playing' | 'paused';

/** The current time and in-flight messages of a simulated cluster. */
export interface Present {
  now(): number;
  isPaused(): boolean;
  flights(): readonly Flight[];
}

/** The diagrams' clock, which can be live, slowed, paused or rewound. It does not affect the nodes. */
export class Playback {
  #mode: Mode = 'live';
  /** The current slow-motion factor. */
  #slowness = 1;
  #anchor = { at: 0, wall: 0 };
  readonly #listeners = new Set<() => void>();
  /** The timer that ends the current replay. */
  #end: ReturnType<typeof setTimeout> | null = null;

  /** Pass `present` to follow a simulated cluster's clock without any delay. Omit it for real tabs. */
  constructor(
    private readonly wall: () => number = pageTime,
    readonly present: Present | null = null,
  ) {}

  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  get mode(): Mode {
    return this.#mode;
  }

  get slowness(): number {
    return this.#slowness;
  }

  /** Whether the playback or the live simulation is paused. */
  get isStill(): boolean {
    return this.#mode === 'paused' || (this.#mode === 'live' && this.present?.isPaused() === true);
  }

  /** Playback milliseconds per real millisecond. */
  get rate(): number {
    return this.isStill ? 0 : 1 / this.#slowness;
  }

  /** The newest moment that can be shown. */
  get edge(): number {
    return this.present?.now() ?? this.wall() - LIVE_DELAY_MS;
  }

  /** The moment that is shown, in milliseconds since the epoch. */
  get at(): number {
    const { edge } = this;
    if (this.#mode === 'live') return edge;
    if (this.#mode === 'paused') return this.#anchor.at;
    return Math.min(edge, this.#anchor.at + (this.wall() - this.#anchor.wall) / this.#slowness);
  }

  /** The messages that are in flight at the shown moment. */
  inFlight(events: readonly TraceEvent[], isWanted: (flight: Flight) => boolean = () => true): InFlight {
    if (this.#mode === 'live' && this.present !== null)
      return { flights: this.present.flights().filter(isWanted), skipped: 0 };
    return flightsAt(events, this.at, this.#slowness, isWanted);
  }

  live(): void {
    this.#change('live', this.edge, 1);
  }

  pause(): void {
    this.#change('paused', this.at, this.#slowness);
  }

  /** Plays from the shown moment. At full speed the view stays at the newest moment once it has reached it. */
  play(slowness = this.#slowness): void {
    this.#change('playing', this.at, slowness);
  }

  /** Pauses at this moment. */
  seek(at: number): void {
    this.#change('paused', Math.min(at, this.edge), this.#slowness);
  }

  /** Plays this part slowly, and returns to the present. */
  replay({ from, to }: TimelineSpan): void {
    const lasts = (slowness: number): number => (to - from) * slowness;
    const slowness = SPEEDS.findLast((speed) => lasts(speed) <= REPLAY_MS) ?? 1;
    this.#change('playing', from, slowness);
    this.#end = setTimeout(() => this.live(), lasts(slowness));
  }

  /** Whether a replay is in progress. It returns to live mode automatically. */
  get isReplay(): boolean {
    return this.#end !== null;
  }

  #change(mode: Mode, at: number, slowness: number): void {
    if (this.#end !== null) clearTimeout(this.#end);
    this.#end = null;
    this.#mode = mode;
    this.#slowness = slowness;
    this.#anchor = { at, wall: this.wall() };
    for (const listener of this.#listeners) listener();
  }
}
