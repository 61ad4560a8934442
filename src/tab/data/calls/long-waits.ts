import type { Clock } from '../../../shared/base/clock.ts';

/**
 * A call counts as slow after waiting this long. The status reports it within `PERIOD_MS` (docs/library-reference.md).
 * The delay does not scale with the round trip, because users are no more patient on a slow network.
 */
const LONG_MS = 1500;
const PERIOD_MS = 250;

/** The cause of a wait: the other tabs, the action executor, or the handover of this tab's vote. */
export type WaitCause = 'cluster' | 'executor' | 'hand-over';

export const WAIT_MESSAGES = {
  cluster: 'The other tabs are slow to respond. The network may be slow.',
  executor: 'An action is waiting for the tab that executes it. That tab may be busy, or the network slow.',
  'hand-over': 'This tab is waiting for the others to take over.',
} as const satisfies Record<WaitCause, string>;

/** Calls that began waiting for the same cause in one period. They are grouped because thousands may be in flight. */
interface Group {
  readonly awaited: WaitCause;
  readonly end: () => void;
  calls: number;
  waitedMs: number;
}

/** Detects slow calls, so that the status can give the reason. Its timer runs only while a call is waiting. */
export class LongWaits {
  /** The cause of the oldest slow call's wait, or null if no call is slow. */
  awaited: WaitCause | null = null;
  onChange: () => void = () => undefined;
  /** The groups of waiting calls, oldest first. */
  #groups: Group[] = [];
  /** For each cause, the group that began in this period and still has calls. */
  readonly #fresh = new Map<WaitCause, Group>();
  #cancelTick: (() => void) | null = null;

  constructor(private readonly clock: Clock) {
    clock.watchCounters?.(() => ({ waitGroups: this.#groups.length }));
  }

  get isIdle(): boolean {
    return this.#groups.length === 0;
  }

  /** Records the start of a wait. Call the returned function exactly once, when the wait ends. */
  begin(awaited: WaitCause): () => void {
    const group = this.#fresh.get(awaited) ?? this.#add(awaited);
    group.calls += 1;
    return group.end;
  }

  #add(awaited: WaitCause): Group {
    const end = (): void => {
      group.calls -= 1;
      if (group.calls > 0) return;
      if (group.waitedMs === 0) this.#fresh.delete(awaited);
      this.#review();
    };
    const group = { awaited, end, calls: 0, waitedMs: 0 };
    this.#groups.push(group);
    this.#fresh.set(awaited, group);
    this.#planTick();
    return group;
  }

  /** Waits are measured in timer ticks, so that time spent frozen is not reported as other tabs being slow. */
  #planTick(): void {
    this.#cancelTick ??= this.clock.after(PERIOD_MS, () => {
      this.#cancelTick = null;
      this.#fresh.clear();
      for (const group of this.#groups) group.waitedMs += PERIOD_MS;
      this.#planTick();
      this.#review();
    });
  }

  #review(): void {
    this.#groups = this.#groups.filter(({ calls }) => calls > 0);
    if (this.#groups.length === 0) {
      this.#cancelTick?.();
      this.#cancelTick = null;
    }
    const awaited = this.#groups.find(({ waitedMs }) => waitedMs > LONG_MS)?.awaited ?? null;
    if (awaited === this.awaited) return;
    this.awaited = awaited;
    this.onChange();
  }
}
