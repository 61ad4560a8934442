import { sleep } from '../../../../shared/base/clock.ts';
import type { Instruction } from '../../../../core/kv/instruction.ts';
import { rangeOfPrefix } from '../../../../core/kv/range.ts';
import { MAX_TOMBSTONES, NAMES_PREFIX, REVOKED_PREFIX } from '../../contract/room-keys.ts';
import { unchangedIn, type ItemView } from '../../../../node/contract/item-view.ts';
import type { Mirror } from '../../data/views/mirror.ts';
import type { SharedData } from '../../../../tab/data/writes/shared-data.ts';
import { RECEIPTS_PREFIX } from '../../seam/action-protocol.ts';
import { grantOfTab, invitationIn, invitationKeyOf, isInvitation, removalKeyOf } from '../protocol/grants.ts';

/** The pause after a scan, per receipt read. Longer scans thus run less often, and each handles more revocations. */
const PAUSE_PER_RECEIPT_MS = 1;

/**
 * A key to delete because its grant or invitation has ended. `condition` verifies at commit that it is still unused.
 */
interface Leftover {
  readonly key: string;
  readonly condition: Instruction;
}

/**
 * Deletes the receipts of revoked or removed guests, the names of deleted invitations, and the oldest tombstones. An
 * ended grant never becomes valid again, so deleting a receipt cannot make a call run twice. Only the leader does this.
 */
export class LeftoverCollector<V> {
  /** The mirrored invitation keys. They may be stale, in which case the commit's conditions fail. */
  #items: ReadonlyMap<string, ItemView> = new Map();
  /** The keys under `NAMES_PREFIX` that refer to a deleted invitation. */
  readonly #unusedNames = new Set<string>();
  /** True if a scan is needed, because grants may have ended since the last one. */
  #isDue = false;
  #isRunning = false;

  constructor(
    private readonly data: SharedData<V>,
    private readonly isLeader: () => boolean,
    private readonly keysPerCommit: number,
  ) {}

  /** Schedules a scan if a grant may have ended. New invitations need none. */
  onChange({ items, changed }: Pick<Mirror, 'items' | 'changed'>): void {
    if (items !== this.#items) this.#unusedNames.clear();
    this.#items = items;
    for (const [key, former] of changed) {
      const item = items.get(key);
      if (key.startsWith(NAMES_PREFIX)) this.#reviewName(key);
      // Scan after a revocation or a guest's removal. `GUEST_KEYS_KEY` also matches this condition, so a scan follows
      // every full load of the mirror too.
      else if (item === undefined || !isInvitation(item)) this.#isDue = true;
      const name = former !== undefined && isInvitation(former) ? invitationIn(former).terms.name : null;
      if (name !== null) this.#reviewName(NAMES_PREFIX + name);
    }
    this.review();
  }

  /** Starts a scan if one is due and this tab is the leader. Call this after each status change. */
  review(): void {
    if (!this.#isRunning) void this.#run();
  }

  #reviewName(key: string): void {
    const id = this.#items.get(key)?.value;
    if (id === undefined || this.#items.has(invitationKeyOf(id))) this.#unusedNames.delete(key);
    else this.#unusedNames.add(key);
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    try {
      while (this.#isDue && this.isLeader()) {
        this.#isDue = false;
        await this.#collect();
      }
    } catch {
      // The node has failed or lost its quorum. The resulting status change triggers a retry.
      this.#isDue = true;
    }
    this.#isRunning = false;
  }

  async #collect(): Promise<void> {
    const { data } = this;
    const receipts = await data.items(rangeOfPrefix(RECEIPTS_PREFIX), { consistency: 'local' });
    const leftovers = leftoversIn(receipts, this.#unusedNames, this.#items);
    if (leftovers.length > 0) await this.#delete(leftovers);
    if (leftovers.length > this.keysPerCommit) this.#isDue = true;
    else await sleep(data.deps.platform.clock, receipts.length * PAUSE_PER_RECEIPT_MS);
  }

  async #delete(leftovers: readonly Leftover[]): Promise<void> {
    const { data } = this;
    const instructions = leftovers
      .slice(0, this.keysPerCommit)
      .flatMap(({ key, condition }): Instruction[] => [condition, { op: 'SET', key, val: null }]);
    const { applied } = await data.commit(instructions, data.startOwnTimeout(), 'first');
    if (!applied) this.#isDue = true;
  }
}

function leftoversIn(
  receipts: readonly ItemView[],
  unusedNames: Iterable<string>,
  items: ReadonlyMap<string, ItemView>,
): Leftover[] {
  const leftovers: Leftover[] = [];
  for (const { key } of receipts) {
    const grant = grantOfTab(key.slice(RECEIPTS_PREFIX.length));
    if (grant === null) continue;
    const invitationKey = invitationKeyOf(grant.invitation);
    const removalKey = removalKeyOf(grant);
    if (items.has(removalKey)) leftovers.push({ key, condition: unchangedIn(items, removalKey) });
    else if (!items.has(invitationKey)) leftovers.push({ key, condition: unchangedIn(items, invitationKey) });
  }
  // Delete a name only if it is unchanged, because a new invitation may take it before this commit.
  for (const key of unusedNames) leftovers.push({ key, condition: unchangedIn(items, key) });
  const tombstones = [...items.values()].filter(({ key }) => key.startsWith(REVOKED_PREFIX));
  const oldest = tombstones.sort((one, other) => other.revision - one.revision).slice(MAX_TOMBSTONES);
  for (const { key } of oldest) leftovers.push({ key, condition: unchangedIn(items, key) });
  return leftovers;
}
