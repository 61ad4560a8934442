import type { Instruction } from '../../../core/kv/instruction.ts';
import { isChange, isCondition, OPS } from '../../../core/kv/ops.ts';
import { boundsOfPrefix, keyAfter, type Bounds } from '../../../core/kv/range.ts';
import type { Clock } from '../../../shared/base/clock.ts';
import type { Topics } from '../../supervisor/topics.ts';

/** A claim ends this long after its last renewal, because its tab may be gone, or its callback may hang. */
const CLAIM_MS = 5000;
/**
 * How often a claim is renewed. Renewal continues while the transaction waits for earlier claims, and then for
 * `ATTEMPT_ROUND_TRIPS` round trips while it makes its attempt.
 */
const RENEW_MS = 1000;
/**
 * The round trips allowed for one transaction attempt on a follower: two to read, two to commit, and two to recover
 * from packet loss.
 */
const ATTEMPT_ROUND_TRIPS = 6;

/** The message that announces a claim. An empty `keys` list releases the claim. */
type Message = readonly [id: string, ticket: number, keys: readonly Bounds[], roundTripMs?: number];

interface Known {
  readonly ticket: number;
  readonly keys: readonly Bounds[];
  /** The round-trip time reported by the tab that made the claim. */
  readonly roundTripMs: number;
  readonly cancel: () => void;
}

/** Gives a transaction priority over later writes after a conflict. */
export interface Claim {
  /**
   * Claims the keys that the transaction's conditions check. Resolves once none of the keys that the transaction writes
   * is covered by an earlier claim.
   */
  turn(instructions: readonly Instruction[]): Promise<void>;
  release(): void;
}

/**
 * Keeps transactions from starving (docs/decisions/actions.md). A transaction that has lost a conflict claims the keys that it
 * read, and all tabs hold back their later writes of these keys. Safety never depends on a claim.
 */
export class Claims {
  /** Listeners to call whenever a claim is added, renewed or removed. */
  readonly listeners = new Set<() => void>();
  readonly #known = new Map<string, Known>();
  /**
   * The highest ticket seen so far. A new claim takes the next number, and lower numbers have priority, as in Lamport's
   * bakery algorithm.
   */
  #lastTicket = 0;

  constructor(
    private readonly clock: Clock,
    private readonly topics?: Topics,
    private readonly roundTripMs: () => number = () => 0,
  ) {
    topics?.on('claim', (message: Message) => this.#note(message));
  }

  /**
   * The longest round-trip time among the tabs that hold claims. Default timeouts take it into account, because a write
   * may have to wait for those tabs.
   */
  get slowestRoundTripMs(): number {
    if (this.#known.size === 0) return 0;
    let slowestMs = 0;
    for (const { roundTripMs } of this.#known.values()) if (roundTripMs > slowestMs) slowestMs = roundTripMs;
    return slowestMs;
  }

  /**
   * Checks whether an existing claim blocks the write, and returns null if none does. Otherwise returns a function that
   * repeats the check, ignoring claims made later.
   */
  holding(instructions: readonly Instruction[]): (() => boolean) | null {
    return this.#known.size === 0 ? null : this.#holdingNow(instructions);
  }

  #holdingNow(instructions: readonly Instruction[]): (() => boolean) | null {
    const ticket = this.#lastTicket + 1;
    const isHeld = (): boolean => this.#isBehind('', ticket, instructions);
    return isHeld() ? isHeld : null;
  }

  /** Resolves once the currently known claims no longer block the write, or after `maxMs`. */
  untilFree(instructions: readonly Instruction[], maxMs: number): Promise<void> {
    const isHeld = this.holding(instructions);
    if (isHeld === null) return Promise.resolve();
    return new Promise((resolve) => {
      const end = (): void => {
        cancel();
        this.listeners.delete(check);
        resolve();
      };
      const check = (): void => {
        if (!isHeld()) end();
      };
      const cancel = this.clock.after(maxMs, end);
      this.listeners.add(check);
    });
  }

  take(): Claim {
    const ticket = (this.#lastTicket += 1);
    const id = `${this.topics?.page ?? ''}/${ticket}`;
    let stopRenewing = (): void => undefined;
    const announce = (keys: readonly Bounds[]): void => {
      this.topics?.broadcast('claim', [id, ticket, keys, this.roundTripMs()]);
      this.#note([id, ticket, keys]);
    };
    const turn = (instructions: readonly Instruction[]): Promise<void> =>
      new Promise((resolve) => {
        const keys = instructions.filter(isCondition).map(boundsOf);
        let attemptBeganAt = Infinity;
        let cancel: () => void;
        const renew = (): void => {
          if (this.clock.now() > attemptBeganAt + ATTEMPT_ROUND_TRIPS * this.roundTripMs()) return;
          cancel = this.clock.after(RENEW_MS, renew);
          announce(keys);
        };
        const check = (): void => {
          if (this.#isBehind(id, ticket, instructions)) return;
          this.listeners.delete(check);
          attemptBeganAt = this.clock.now();
          resolve();
        };
        stopRenewing();
        stopRenewing = () => {
          cancel();
          this.listeners.delete(check);
        };
        this.listeners.add(check);
        renew();
      });
    const release = (): void => {
      stopRenewing();
      announce([]);
    };
    return { turn, release };
  }

  /** Drops all claims, so that a closing tab sends its delayed writes. */
  close(): void {
    for (const id of [...this.#known.keys()]) this.#note([id, 0, []]);
  }

  #note([id, ticket, given, roundTripMs = 0]: Message): void {
    const keys = given.map(({ from, to }) => ({ from, to }));
    this.#known.get(id)?.cancel();
    if (ticket > this.#lastTicket) this.#lastTicket = ticket;
    if (keys.length === 0) this.#known.delete(id);
    else
      this.#known.set(id, {
        ticket,
        keys,
        roundTripMs,
        cancel: this.clock.after(CLAIM_MS, () => this.#note([id, 0, []])),
      });
    for (const listener of [...this.listeners]) listener();
  }

  #isBehind(ownId: string, ownTicket: number, instructions: readonly Instruction[]): boolean {
    const written = instructions.filter(isChange).map(boundsOf);
    for (const [id, { ticket, keys }] of this.#known) {
      const isEarlier = ticket < ownTicket || (ticket === ownTicket && id < ownId);
      if (isEarlier && keys.some((one) => written.some((other) => overlap(one, other)))) return true;
    }
    return false;
  }
}

/** Whether `write` changes a key that the conditions of `transaction` check. */
export function invalidates(write: readonly Instruction[], transaction: readonly Instruction[]): boolean {
  const written = write.filter(isChange).map(boundsOf);
  const checked = transaction.filter(isCondition).map(boundsOf);
  return checked.some((one) => written.some((other) => overlap(one, other)));
}

function boundsOf(instruction: Instruction): Bounds {
  const { op, key } = instruction;
  if ('from' in instruction) return { from: instruction.from, to: instruction.to };
  return OPS[op].target === 'prefix' ? boundsOfPrefix(key) : { from: key, to: keyAfter(key) };
}

function overlap(one: Bounds, other: Bounds): boolean {
  return (one.to === null || other.from < one.to) && (other.to === null || one.from < other.to);
}
