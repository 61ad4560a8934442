import type { MemberId } from '../../core/common/ids.ts';
import type { ProxyAct, TraceEvent } from '../../instruments/trace/events/event.ts';
import { nameOf } from '../world/world.ts';
import type { Done } from './actor.ts';
import type { Act, Position } from './script.ts';
import { WatchedTracer, type TraceWatcher } from './watched-tracer.ts';

/**
 * An event at which `advance` can stop. `election` means that a node starts asking for pre-votes or votes, wins, or
 * gives up. `state` means that the `state()` of a module changes.
 */
export type Milestone = 'message' | 'election' | 'commit' | 'state';

export interface Goal {
  readonly ms: number;
  /** The advance stops when the run has had this many events. */
  readonly events?: number;
  readonly until?: Milestone;
  /** The advance stops at the run's first violation, as at a milestone. */
  readonly stopsAtViolation?: boolean;
}

type LinkCounts = Partial<Record<ProxyAct | 'sent' | 'delivered', number>>;

/**
 * A world that runs only as far as its caller asks. It cannot go back: a rewind creates another one, and replays the
 * acts. The same setup and the same acts at the same positions give the same run, at any pace.
 */
export abstract class TracedRun implements TraceWatcher {
  /** The counters of each link. A key is the sender's id, a space and the receiver's id. */
  readonly counts = new Map<string, LinkCounts>();
  readonly #tracers = new Map<MemberId, WatchedTracer[]>();
  readonly #runs = new Map<MemberId, number>();

  /** Events before the virtual time `traceFromMs` are not traced. */
  constructor(public traceFromMs: number) {}

  abstract get position(): Position;
  abstract get violatedAt(): Position | null;
  abstract get isOver(): boolean;
  /** A link holds it, to tell whether a replay is the same run. */
  abstract get hash(): string;
  /** Runs until the goal, and resolves with whether its milestone was reached. Calls must not overlap. */
  abstract advance(goal: Goal): Promise<boolean>;
  abstract perform(act: Act, done: Done): Promise<void>;
  abstract now(): number;
  abstract isMuted(): boolean;

  /** Whether the run is positioned at its first violation. */
  get isAtViolation(): boolean {
    return String(this.violatedAt) === String(this.position);
  }

  /** Call this each time that a node starts. */
  startTrace(node: MemberId): WatchedTracer {
    const run = (this.#runs.get(node) ?? 0) + 1;
    const tracer = new WatchedTracer(node, run, this);
    this.#runs.set(node, run);
    this.#tracers.set(node, [...(this.isMuted() ? [] : (this.#tracers.get(node) ?? [])), tracer]);
    return tracer;
  }

  /** The events of all nodes since the last call, by time. */
  takeEvents(): TraceEvent[] {
    const events = [...this.#tracers].flatMap(([id, tracers]) => {
      const own = tracers.flatMap((tracer) => tracer.take());
      tracers.splice(0, tracers.length - 1);
      return own.map((event) => ({ ...event, name: nameOf(id) }));
    });
    return events.sort((one, other) => one.time - other.time);
  }

  /** The number of the node's newest event. */
  seqOf(node: MemberId): number {
    return this.#tracers.get(node)?.at(-1)?.seq ?? 0;
  }

  count(what: keyof LinkCounts, from: MemberId, to: MemberId): void {
    const link = `${from} ${to}`;
    const counts = this.counts.get(link) ?? {};
    counts[what] = (counts[what] ?? 0) + 1;
    this.counts.set(link, counts);
  }
}
