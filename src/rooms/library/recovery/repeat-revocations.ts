import type { Instruction } from '../../../core/kv/instruction.ts';
import { rangeOfPrefix } from '../../../core/kv/range.ts';
import { INVITATIONS_PREFIX, ORIGIN_KEY, RESTORED_AT_KEY, restoreTimeOf } from '../contract/room-keys.ts';
import { byKey, type ItemView } from '../../../node/contract/item-view.ts';
import type { Revocations } from '../common/room-records.ts';
import { commonIndex } from '../contract/fingerprint.ts';
import { isNewer, narrowedBy, type DatedTerms } from '../contract/invitation-updates.ts';
import { invitationIn, invitationKeyOf, invitationOfKey, isInvitation } from '../guests/protocol/grants.ts';
import { existenceOf, revocationOf, updateOf } from '../guests/protocol/invitation-writes.ts';
import type { AppHandle } from '../member/app-handle.ts';
import { clusterIdsOf, isEmpty, merge, revocationsOf } from '../member/known-revocations.ts';
import { readHints } from '../member/revocation-hints.ts';
import type { RoomTab } from '../member/room-tab.ts';
import { Rollbacks } from '../rollbacks/rollbacks.ts';
import { listRelatives } from './relatives.ts';

/**
 * Reapplies the invitation revocations and guest removals that this browser has seen or saved in rollbacks, in case
 * recovery or a restore has lost them. Revocation is permanent, so any tab can safely do this any number of times. The rights
 * that lost updates had removed are removed again, too.
 *
 * This does not bind a hostile member, who can undo revocations without modifying the page, by calling `startAnew()` on
 * an earlier copy in a browser that has no record of them.
 */
export async function repeatRevocations<V>(tab: RoomTab<V>, run: AppHandle): Promise<void> {
  if (run.status?.hasGuestKeys !== true) return;
  // Each step must run even if another fails, for example because the rollbacks are unreadable.
  await repeatKnown(tab, run).finally(() => repeatSaved(tab, run));
}

/**
 * Repeats the revocations of this room and its relatives. A restored room also gets those of all rooms that existed
 * before it, as it would have if this browser had restored it. Those of a later restore, which may be a trial, do not
 * flow back.
 */
async function repeatKnown<V>(tab: RoomTab<V>, run: AppHandle): Promise<void> {
  const { platform, app } = tab.setup;
  const { lineage } = run;
  // An unreadable catalog must not keep revoked links working. `compareRelatives` reports that error.
  const relatives = await listRelatives(tab, run).catch(() => []);
  const listed = await clusterIdsOf(platform, app, await tab.catalog.list().catch(() => []));
  const earlier = [...lineage.ancestors(), ...lineage.allPredecessors, ...relatives];
  const related = [run.replica.target.clusterId, ...(await clusterIdsOf(platform, app, earlier))];
  const clusterIds = [...related, ...listed.filter((clusterId) => !related.includes(clusterId))];
  const reading = revocationsOf(platform, clusterIds);
  const records = await reading.catch(() => clusterIds.map((id) => readHints(platform.browserStorage, id)));
  const inherited = await olderThanRoom(tab, records.slice(related.length));
  const { keys, updates } = merge([...records.slice(0, related.length), ...inherited]);
  await repeatSeen(tab, new Set(keys));
  await repeatUpdates(tab, updates);
  // Report unreadable records, now that the hints have been applied.
  await reading;
}

async function olderThanRoom<V>(
  { data }: RoomTab<V>,
  records: readonly Revocations[],
): Promise<Revocations[]> {
  if (records.every(isEmpty)) return [];
  const keys = [ORIGIN_KEY, RESTORED_AT_KEY];
  const items = byKey(await data.withOwnTimeout((timeout) => data.items(keys, { timeout }, 'apart')));
  return records.filter(({ restoredAt }) => restoredAt < restoreTimeOf(items));
}

async function repeatSeen<V>(tab: RoomTab<V>, seen: ReadonlySet<string>): Promise<void> {
  if (seen.size === 0) return;
  const items = await readGrants(tab);
  const revived = items.filter((item) => isInvitation(item) && seen.has(item.key));
  await commitEach(tab, [...revived.map(({ key }) => revocationOf(key)), ...removals(items, [...seen])]);
}

/** Reads the invitations again after writing, because a concurrent update makes a write fail. */
async function repeatUpdates<V>(tab: RoomTab<V>, updates: readonly DatedTerms[]): Promise<void> {
  if (updates.length === 0) return;
  const { data } = tab;
  const keys = updates.map(({ terms }) => invitationKeyOf(terms.id));
  for (;;) {
    const items = byKey(await data.withOwnTimeout((timeout) => data.items(keys, { timeout }, 'apart')));
    const transactions = updates.flatMap((update) => {
      const item = items.get(invitationKeyOf(update.terms.id));
      if (item === undefined || !isNewer(update, invitationIn(item))) return [];
      return [updateOf(item, narrowedBy(invitationIn(item), update))];
    });
    if (transactions.length === 0) return;
    await commitEach(tab, transactions);
  }
}

async function repeatSaved<V>(tab: RoomTab<V>, run: AppHandle): Promise<void> {
  const rollbacks = new Rollbacks(tab.setup.platform.rollbacks, run.replica.target.clusterId);
  for (const { fingerprint, grantKeys } of await rollbacks.entries()) {
    if (grantKeys === undefined) continue;
    const items = await readGrants(tab);
    // Stop if the node has stopped or its replica is outdated, because `items` and the fingerprint below could then
    // come from different logs.
    if (!run.servesData) return;
    const common = commonIndex(fingerprint, await run.node.fingerprint());
    await commitEach(tab, [...revocations(items, new Set(grantKeys), common), ...removals(items, grantKeys)]);
  }
}

function readGrants<V>({ data }: RoomTab<V>): Promise<readonly ItemView[]> {
  return data.withOwnTimeout((timeout) =>
    data.items(rangeOfPrefix(INVITATIONS_PREFIX), { timeout }, 'apart'),
  );
}

async function commitEach<V>({ data }: RoomTab<V>, transactions: readonly Instruction[][]): Promise<void> {
  for (const instructions of transactions)
    await data.withOwnTimeout((timeout) => data.commit(instructions, timeout, 'first'));
}

/**
 * Returns transactions that revoke the invitations that were revoked in a rollback. Both logs are identical up to index
 * `common`, so an invitation created by then and missing from the rollback (`saved`) must have been revoked.
 */
function revocations(
  items: readonly ItemView[],
  saved: ReadonlySet<string>,
  common: number,
): Instruction[][] {
  return items
    .filter((item) => isInvitation(item) && item.createdRevision <= common && !saved.has(item.key))
    .map(({ key }) => revocationOf(key));
}

function removals(items: readonly ItemView[], saved: readonly string[]): Instruction[][] {
  const current = byKey(items);
  return saved.flatMap((key): Instruction[][] => {
    const invitation = current.get(invitationKeyOf(invitationOfKey(key) ?? ''));
    if (invitation === undefined || current.has(key)) return [];
    return [[existenceOf(invitation.key), { op: 'SET', key, val: '1' }]];
  });
}
