import type { Entry } from '../core/raft/log-entry.ts';
import type { SimNode } from './node.ts';

/** A core learns of time in ticks, and of the newest one a little late if its tab was frozen for a moment. */
const LATE_TICKS = 2;

/** Checks that log time never gains on a clock, because sessions would end too early (dissertation §6.3). */
export class TimeInvariants {
  /** How far log time was behind the clock at a command, by index and term: the most up to there, in the same log. */
  readonly #behindMs = new Map<string, number>();

  constructor(private readonly violate: (invariant: string, detail: string) => void) {}

  /** `now`: of the clock when any node first appends the entry. */
  onAppend({ id, raft }: SimNode, { index, term, payload }: Entry, now: number): void {
    const key = `${index}/${term}`;
    if (payload.kind !== 'command' || this.#behindMs.has(key)) return;
    const { log, options } = raft;
    let before = index - 1;
    while (before >= log.firstIndex && log.at(before).payload.kind !== 'command') before -= 1;
    const termBefore = log.termAt(before) ?? 0;
    const knownMs = this.#behindMs.get(`${before}/${termBefore}`) ?? Number.NEGATIVE_INFINITY;
    // The first tick after an election may come at once, and not after a whole one has passed.
    const mostMs = knownMs - (term === termBefore ? 0 : options.tickMs);
    const behindMs = now - payload.timeMs;
    this.#behindMs.set(key, Math.max(mostMs, behindMs));
    if (behindMs >= mostMs - LATE_TICKS * options.tickMs) return;
    const detail = `${id} appends entry ${index} with time ${payload.timeMs}`;
    this.violate('log time passes no faster than a clock', `${detail}, ${mostMs - behindMs} ms too late`);
  }
}
