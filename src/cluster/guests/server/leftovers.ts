import type { Instruction } from '../../../core/kv/instruction.ts';
import { rangeOfPrefix } from '../../../core/kv/range.ts';
import { GUESTS } from '../../../core/kv/reserved.ts';
import { byKey, unchangedIn, type ItemView } from '../../../node/contract/item-view.ts';
import type { SharedData } from '../../data/writes/shared-data.ts';
import { RECEIPTS_PREFIX } from '../../seam/action-protocol.ts';
import { grantOfTab, invitationKeyOf, NAMES_PREFIX, removalKeyOf } from '../protocol/grants.ts';

/** A key that belongs to a grant or an invitation which has ended, with the condition that proves it. */
interface Leftover {
  readonly key: string;
  readonly condition: Instruction;
}

/**
 * Deletes the receipts of guests that are revoked or removed, and the names of deleted invitations. A grant that has ended
 * never holds again, so no call can run twice for lack of its receipt. Only the leader does this.
 */
export class LeftoverCollector<V> {
  /** Invitations may have ended since the last search. */
  #isDue = true;
  #isRunning = false;

  constructor(
    private readonly data: SharedData<V>,
    private readonly isLeader: () => boolean,
    private readonly keysPerCommit: number,
  ) {}

  onInvitationsChanged(): void {
    this.#isDue = true;
    this.review();
  }

  /** Call this after a change of the status. */
  review(): void {
    if (!this.#isRunning) void this.#run();
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    try {
      while (this.#isDue && this.isLeader()) {
        this.#isDue = false;
        await this.#collect();
      }
    } catch {
      // The node has failed or lost its quorum, so the status changes too.
      this.#isDue = true;
    }
    this.#isRunning = false;
  }

  async #collect(): Promise<void> {
    const { data } = this;
    const read = (prefix: string): Promise<readonly ItemView[]> =>
      data.items(rangeOfPrefix(prefix), { consistency: 'local' });
    const [receipts, items] = await Promise.all([read(RECEIPTS_PREFIX), read(GUESTS)]);
    const leftovers = leftoversIn(receipts, byKey(items));
    if (leftovers.length === 0) return;
    const instructions = leftovers
      .slice(0, this.keysPerCommit)
      .flatMap(({ key, condition }): Instruction[] => [condition, { op: 'SET', key, val: null }]);
    await data.commit(instructions, data.ownTimeoutMs, 'first');
    if (leftovers.length > this.keysPerCommit) this.#isDue = true;
  }
}

function leftoversIn(receipts: readonly ItemView[], items: ReadonlyMap<string, ItemView>): Leftover[] {
  const leftovers: Leftover[] = [];
  for (const { key } of receipts) {
    const grant = grantOfTab(key.slice(RECEIPTS_PREFIX.length));
    if (grant === null) continue;
    const invitationKey = invitationKeyOf(grant.invitation);
    const removalKey = removalKeyOf(grant);
    if (items.has(removalKey)) leftovers.push({ key, condition: unchangedIn(items, removalKey) });
    else if (!items.has(invitationKey)) leftovers.push({ key, condition: unchangedIn(items, invitationKey) });
  }
  for (const { key, value: id } of items.values())
    if (key.startsWith(NAMES_PREFIX) && !items.has(invitationKeyOf(id)))
      leftovers.push({ key, condition: unchangedIn(items, key) });
  return leftovers;
}
