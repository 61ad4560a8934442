import { invitationOfOpening, RECEIPTS_PREFIX } from '../../../../src/rooms/library/addon.ts';
import type { StoredChange } from '../../../../src/core/kv/history.ts';
import { AFTERMATH_MS, type Referee } from '../../../../src/sim/workload/referee.ts';

/**
 * How stale the executor's count of stored results can be. It recounts every second, and adds new results in between.
 */
const RECOUNT_MS = 1500;
/** The size of a receipt, excluding its result. */
const OVERHEAD_CHARS = 180;

interface Amount {
  readonly invitation: string;
  readonly atMs: number;
  readonly chars: number;
}

/** Knows when the results of an invitation's guests may have reached their quota. Only then may a call be `overloaded`. */
export class QuotaModel {
  readonly #storedChars = new Map<string, number>();
  /** Earlier stored sizes, each with the time until which it applied. */
  readonly #formerly: Amount[] = [];
  readonly #runs: Amount[] = [];
  readonly #fullAt = new Map<string, number>();

  constructor(private readonly referee: Referee) {}

  onChange({ key, value, previous }: StoredChange): void {
    const invitation = key.startsWith(RECEIPTS_PREFIX) ? invitationOfOpening(key) : null;
    if (invitation === null) return;
    const charsOf = (text: string | null): number => (text === null ? 0 : key.length + text.length);
    const chars = this.#storedChars.get(invitation) ?? 0;
    this.#formerly.push({ invitation, atMs: this.referee.time.now, chars });
    this.#storedChars.set(invitation, chars + charsOf(value) - charsOf(previous));
  }

  /** An executor has run a guest's call. */
  onRun(invitation: string, result: string): void {
    const { time, limits } = this.referee;
    this.#runs.push({ invitation, atMs: time.now, chars: result.length + OVERHEAD_CHARS });
    // Look further back after a fault, because the executor's replica may be stale.
    const sinceMs = time.now - (this.referee.isCalmSince(time.now) ? RECOUNT_MS : AFTERMATH_MS);
    const recent = (amounts: readonly Amount[]): number[] =>
      amounts
        .filter((each) => each.invitation === invitation && each.atMs >= sinceMs)
        .map(({ chars }) => chars);
    const stored = Math.max(this.#storedChars.get(invitation) ?? 0, ...recent(this.#formerly));
    const counted = recent(this.#runs).reduce((sum, chars) => sum + chars, stored);
    if (counted > (limits.receiptQuotaChars ?? Infinity)) this.#fullAt.set(invitation, time.now);
  }

  mayHaveBeenFull(invitation: string, sinceMs: number): boolean {
    return (this.#fullAt.get(invitation) ?? -Infinity) >= sinceMs;
  }
}
