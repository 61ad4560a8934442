import { Budget } from '../../../../../shared/base/budget.ts';
import { sleep } from '../../../../../shared/base/clock.ts';
import { checkValue } from '../../../../../shared/base/text-checks.ts';
import type { Instruction } from '../../../../../core/kv/instruction.ts';
import { ClusterError } from '../../../../../tab/api/cluster-error.ts';
import type { TransactionResult } from '../../../../../tab/api/types.ts';
import { writeOfEntry } from '../../../data/presence/own-entry.ts';
import { conditionsOfGrant } from '../../protocol/grants.ts';
import { MAX_PRESENCE_BYTES, PRESENCE_INTERVAL_MS, type PresenceRequest } from '../../protocol/messages.ts';
import type { ConnectionFence } from './connection-fence.ts';
import { REQUEST_COST, type SessionContext } from './session-context.ts';

const RETRY_MS = 1000;
/** The number of writes allowed at once, because the network may deliver evenly spaced values together. */
const BURST = 3;
/** How long a guest's entries are kept for its next connection to rewrite them. */
const RETURN_MS = 3000;

/** Resolves when a write has ended, with the revision of the session's last successful write of that key, or 0. */
type LastWrite = Promise<number>;

/** For each member, the last write of each presence key by any of its sessions. */
const MEMBER_WRITES = new WeakMap<object, Map<string, LastWrite>>();

/** Stores one guest's presence entries. They are the member's ephemeral keys, so they expire if it crashes. */
export class PresenceHandler<V> {
  /** The last write of each presence key. These keys are deleted when the session ends. */
  readonly #lastWrites = new Map<string, LastWrite>();
  /** The rate limit of each presence key. */
  readonly #rates = new Map<string, Budget>();

  constructor(
    private readonly session: SessionContext<V>,
    private readonly fence: ConnectionFence,
  ) {}

  get #memberWrites(): Map<string, LastWrite> {
    const { member } = this.session;
    const writes = MEMBER_WRITES.get(member) ?? new Map<string, LastWrite>();
    MEMBER_WRITES.set(member, writes);
    return writes;
  }

  handle({ id, name, text }: PresenceRequest): void {
    const { session } = this;
    session.charge(REQUEST_COST.presence);
    if (checkValue(text, MAX_PRESENCE_BYTES) !== null) throw new Error('The guest may not store this.');
    if (!session.authorize(id, [{ presence: name }])) return;
    // Build the key from the session's tab id, so that a guest can write only its own entry.
    session.enqueue(() => this.#write(id, `${name}/${session.tab}`, text));
  }

  /** Deletes the guest's entries. If `mayReturn` is true, the deletion is delayed to let the guest rewrite them. */
  close(mayReturn: boolean): void {
    if (this.#lastWrites.size === 0) return;
    if (mayReturn)
      this.session.member.data.deps.platform.clock.after(RETURN_MS, () => void this.#removeAll());
    else void this.#removeAll();
  }

  async #write(id: number, key: string, text: string | null): Promise<void> {
    const { session } = this;
    if (text !== null && !this.#isDecodable(key, text)) {
      const message = 'The member’s codec or schema rejects this value.';
      await session.send({ type: 'failed', id, code: 'invalid', message });
      return;
    }
    const commit = this.#commitFenced(key, text);
    const former = this.#lastWrites.get(key) ?? 0;
    const lastWrite = commit.then(
      ({ applied, revision }) => (applied ? revision : former),
      () => former,
    );
    this.#lastWrites.set(key, lastWrite);
    this.#memberWrites.set(key, lastWrite);
    await this.#respond(id, commit);
  }

  /** A removal must succeed in a full cluster, so it omits the marker if there is no space for that. */
  async #commitFenced(key: string, text: string | null): Promise<TransactionResult> {
    const { fence, session } = this;
    const commitAfter = (fencing: readonly Instruction[]): Promise<TransactionResult> =>
      this.#commit(key, [...conditionsOfGrant(session.grant), ...fencing, writeOfEntry(key, text)]);
    const { leaseId } = session.member.data;
    try {
      const result = await commitAfter(fence.beforeWrite());
      if (result.applied) fence.onWritten(leaseId);
      return result;
    } catch (error) {
      if (text !== null || !isFull(error)) throw error;
      return commitAfter(fence.withoutMarker());
    }
  }

  /** Reports a full cluster to the guest, since switching members would not help. Other failures end the session. */
  async #respond(id: number, commit: Promise<TransactionResult>): Promise<void> {
    const { session } = this;
    const result = await commit.catch(nullIfFull);
    if (result === null) {
      const message = 'The cluster’s data has reached its limit.';
      await session.send({ type: 'failed', id, code: 'too-large', message });
    } else if (result.applied) {
      await session.send({ type: 'result', id, items: [], revision: result.revision });
      await this.#followLease();
    } else {
      // The grant has ended, or the connection is fenced. A guest that still uses it reconnects and repeats the write.
      await session.confirmGrant();
      session.end();
    }
  }

  /**
   * Moves the marker to a new lease that has stored an entry. It would otherwise expire unnoticed with the former lease,
   * and some later write would have to wait for a reconnection.
   */
  async #followLease(): Promise<void> {
    const { fence, session } = this;
    const renewal = fence.takeRenewal(session.member.data.leaseId);
    if (renewal === null) return;
    // The renewal needs space only if the marker is gone.
    const result = await this.#commit(fence.marker.key, renewal).catch(nullIfFull);
    if (result?.applied !== true) session.end();
  }

  /**
   * Commits a write after waiting for the entry's rate limit and for any claims on its keys. The waiting happens before
   * `commit`, so that the member's own calls do not queue behind it.
   */
  async #commit(key: string, instructions: readonly Instruction[]): Promise<TransactionResult> {
    const { data } = this.session.member;
    const { clock } = data.deps.platform;
    const rate = this.#rates.get(key) ?? new Budget(clock, 1000 / PRESENCE_INTERVAL_MS, BURST);
    this.#rates.set(key, rate);
    rate.charge(1);
    if (rate.debtMs > 0) await sleep(clock, rate.debtMs);
    await data.calls.claims.untilFree(instructions, data.ownTimeoutMs / 2);
    return data.withOwnTimeout((timeout) => data.commit(instructions, timeout, 'first'));
  }

  /** Validates a guest's value, because an undecodable one would cause an error in every tab's view. */
  #isDecodable(key: string, text: string): boolean {
    try {
      this.session.member.data.decode(key, text);
      return true;
    } catch {
      return false;
    }
  }

  async #removeAll(): Promise<void> {
    const { fence } = this;
    const { data } = this.session.member;
    await Promise.all([...this.#lastWrites].map(([key, lastWrite]) => this.#remove(key, lastWrite)));
    const { key, lingerMs } = fence.marker;
    await sleep(data.deps.platform.clock, lingerMs);
    await this.#untilDone(async () => {
      await this.#commit(key, [writeOfEntry(key, null)]);
      return true;
    });
  }

  /**
   * Deletes an entry, unless the guest has since rewritten it in another session. The first attempt is ordered after a
   * write whose outcome is unknown, so the read that follows it sees that write.
   */
  async #remove(key: string, lastWrite: LastWrite): Promise<void> {
    const { data } = this.session.member;
    const isLatest = (): boolean => this.#memberWrites.get(key) === lastWrite;
    let revision = await lastWrite;
    let notReplaced = this.fence.notReplaced();
    await this.#untilDone(async () => {
      const unchanged: Instruction = { op: 'ASSERT_REVISION', key, revision };
      const { applied } = await this.#commit(key, [...notReplaced, unchanged, writeOfEntry(key, null)]);
      if (applied) return true;
      // An `update` changes the revision but keeps the owner, whereas a write through another member changes both.
      const [item] = await data.items([key], { withOwners: true }, 'apart');
      if (item?.isOwn !== true || !isLatest()) return true;
      if (item.revision === revision) {
        // A later connection has written another entry. If it never rewrites this one, no other member would delete it.
        await sleep(data.deps.platform.clock, RETURN_MS);
        notReplaced = [];
      }
      revision = item.revision;
      return false;
    });
    if (isLatest()) this.#memberWrites.delete(key);
  }

  /** Repeats `attempt` until it returns true. If this member stops first, its lease deletes the keys. */
  async #untilDone(attempt: () => Promise<boolean>): Promise<void> {
    const { data } = this.session.member;
    while (data.failure === null) {
      try {
        if (await attempt()) return;
      } catch {
        await sleep(data.deps.platform.clock, RETRY_MS);
      }
    }
  }
}

function nullIfFull(error: unknown): null {
  if (isFull(error)) return null;
  throw error;
}

function isFull(error: unknown): boolean {
  return error instanceof ClusterError && error.code === 'too-large';
}
