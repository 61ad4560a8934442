import { Budget } from '../../../../shared/base/budget.ts';
import { sleep } from '../../../../shared/base/clock.ts';
import { checkValue } from '../../../../shared/base/text-checks.ts';
import type { Instruction } from '../../../../core/kv/instruction.ts';
import { ClusterError } from '../../../../tab/api/cluster-error.ts';
import type { TransactionResult } from '../../../../tab/api/types.ts';
import { writeOfEntry } from '../../../data/presence/own-entry.ts';
import { conditionsOfGrant } from '../../protocol/grants.ts';
import {
  MAX_PRESENCE_BYTES,
  PRESENCE_INTERVAL_MS,
  type DataMessage,
  type PresenceRequest,
} from '../../protocol/messages.ts';
import { REQUEST_COST, type SessionContext } from './session-context.ts';

const RETRY_MS = 1000;
/** The number of writes allowed at once, because the network may deliver evenly spaced values together. */
const BURST = 3;
/** How long a guest's entries are kept after its socket was cut, so that it can reconnect and rewrite them. */
const RETURN_MS = 3000;

/** Resolves with the revision of a write, or with null if the write failed or its outcome is unknown. */
type LastWrite = Promise<number | null>;

/** For each member, the last write of each presence key by any of its sessions. */
const MEMBER_WRITES = new WeakMap<object, Map<string, LastWrite>>();

/** Stores one guest's presence entries. They are the member's ephemeral keys, so they expire if it crashes. */
export class PresenceHandler<V> {
  /** The last write of each presence key. These keys are deleted when the session ends. */
  readonly #lastWrites = new Map<string, LastWrite>();
  /** The rate limit of each presence key. */
  readonly #rates = new Map<string, Budget>();

  constructor(private readonly session: SessionContext<V>) {}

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

  /**
   * Deletes the guest's entries. If `wasCut` is true, the session ended because a socket to the server closed, so the
   * deletion is delayed to let the guest reconnect.
   */
  close(wasCut: boolean): void {
    const removeAll = (): void => {
      for (const [key, lastWrite] of this.#lastWrites) void this.#remove(key, lastWrite);
    };
    if (wasCut) this.session.member.data.deps.platform.clock.after(RETURN_MS, removeAll);
    else removeAll();
  }

  async #write(id: number, key: string, text: string | null): Promise<void> {
    const { session } = this;
    if (text !== null && !this.#isDecodable(key, text)) {
      const message = 'The member’s codec or schema rejects this value.';
      await session.send({ type: 'failed', id, code: 'invalid', message });
      return;
    }
    const instructions: Instruction[] = [...conditionsOfGrant(session.grant), writeOfEntry(key, text)];
    const commit = this.#commit(key, instructions);
    const lastWrite = commit.then(
      ({ applied, revision }) => (applied ? revision : null),
      () => null,
    );
    this.#lastWrites.set(key, lastWrite);
    this.#memberWrites.set(key, lastWrite);
    await session.send(await responseTo(id, commit));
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

  /**
   * Deletes an entry, unless the guest has since rewritten it in another session. If the last write's revision is
   * unknown, the entry is deleted unconditionally, and a connected guest writes it again.
   */
  async #remove(key: string, lastWrite: LastWrite): Promise<void> {
    const { data } = this.session.member;
    const isLatest = (): boolean => this.#memberWrites.get(key) === lastWrite;
    let revision = await lastWrite;
    while (data.failure === null) {
      const conditions: Instruction[] = revision === null ? [] : [{ op: 'ASSERT_REVISION', key, revision }];
      try {
        const { applied } = await this.#commit(key, [...conditions, { op: 'SET', key, val: null }]);
        if (applied) break;
        // An `update` changes the revision but keeps the owner, whereas a write through another member changes both.
        const [item] = await data.items([key], { withOwners: true }, 'apart');
        if (item?.isOwn !== true || !isLatest()) break;
        revision = item.revision;
      } catch {
        await sleep(data.deps.platform.clock, RETRY_MS);
      }
    }
    if (isLatest()) this.#memberWrites.delete(key);
  }
}

/** Reports a full cluster to the guest, since switching members would not help. Other failures end the session. */
async function responseTo(id: number, commit: Promise<TransactionResult>): Promise<DataMessage> {
  try {
    const { revision } = await commit;
    return { type: 'result', id, items: [], revision };
  } catch (error) {
    if (!(error instanceof ClusterError) || error.code !== 'too-large') throw error;
    return { type: 'failed', id, code: 'too-large', message: 'The cluster’s data has reached its limit.' };
  }
}
