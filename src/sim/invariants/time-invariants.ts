import type { LogEntry } from '../../core/raft/log-entry.ts';
import type { SimNode } from '../nodes/node.ts';
import type { InvariantName } from '../common/invariant-names.ts';

/** The check's tolerance in ticks. The core measures time in ticks, which arrive late if the tab was briefly frozen. */
const LATE_TICKS = 2;

/** Checks that log time never runs faster than a clock. Otherwise sessions would end too early (dissertation §6.3). */
export class TimeInvariants {
  /** For each command, by index and term: the largest lag of log time behind the clock in its log, up to that command. */
  readonly #behindMs = new Map<string, number>();
  #firstKept = 0;

  constructor(private readonly violate: (invariant: InvariantName, detail: string) => void) {}

  forgetBefore(index: number): void {
    this.#firstKept = index;
    for (const key of this.#behindMs.keys()) if (Number.parseInt(key, 10) < index) this.#behindMs.delete(key);
  }

  /** `now` is the clock's time when any node first appends the entry. */
  onAppend({ id, raft }: SimNode, { index, term, payload }: LogEntry, now: number): void {
    const key = `${index}/${term}`;
    if (payload.kind !== 'command' || index < this.#firstKept || this.#behindMs.has(key)) return;
    const { log, options } = raft;
    let before = index - 1;
    while (before >= log.firstIndex && log.at(before).payload.kind !== 'command') before -= 1;
    const termBefore = log.termAt(before) ?? 0;
    const knownMs = this.#behindMs.get(`${before}/${termBefore}`) ?? Number.NEGATIVE_INFINITY;
    // Allow one extra tick after a term change, because a new leader's first tick may come immediately.
    const mostMs = knownMs - (term === termBefore ? 0 : options.tickMs);
    const behindMs = now - payload.timeMs;
    this.#behindMs.set(key, Math.max(mostMs, behindMs));
    if (behindMs >= mostMs - LATE_TICKS * options.tickMs) return;
    const detail = `${id} appends entry ${index} with time ${payload.timeMs}`;
    this.violate('log time passes no faster than a clock', `${detail}, ${mostMs - behindMs} ms too late`);
  }
}
