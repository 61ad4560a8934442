import type { Instruction } from '../../core/kv/instruction.ts';
import { rangeOfPrefix } from '../../core/kv/range.ts';
import { INVITATIONS_PREFIX } from '../../core/kv/reserved.ts';
import { byKey, type ItemView } from '../../node/contract/item-view.ts';
import { STORAGE_KEYS } from '../../shared/base/storage-keys.ts';
import { commonIndex } from '../contract/fingerprint.ts';
import { invitationKeyOf, invitationOfKey, isInvitation } from '../guests/protocol/grants.ts';
import type { AppHandle } from '../member/app-handle.ts';
import { KnownRevocations, revocationsOf } from '../member/known-revocations.ts';
import type { RoomTab } from '../member/room-tab.ts';
import { Rollbacks } from '../rollbacks/rollbacks.ts';

/**
 * Reapplies the invitation revocations and guest removals that this browser has seen or saved in rollbacks, in case
 * recovery has lost them. Revocation is permanent, so any tab can safely do this any number of times.
 */
export async function repeatRevocations<V>(tab: RoomTab<V>, run: AppHandle): Promise<void> {
  if (run.status?.hasGuestKeys !== true) return;
  await repeatSeen(tab, run);
  await repeatSaved(tab, run);
}

async function repeatSeen<V>(tab: RoomTab<V>, { lineage, replica }: AppHandle): Promise<void> {
  const { platform, app } = tab.setup;
  const { browserStorage } = platform;
  const { clusterId } = replica.target;
  // Include this room's own revocations only if it has forked, because it cannot lose them otherwise. Most rooms then
  // have nothing to check, and skip the read below.
  const hasForked = browserStorage.getItem(STORAGE_KEYS.forkRecord.key(clusterId)) !== null;
  const seen = new Set([
    ...(hasForked ? new KnownRevocations(browserStorage, clusterId).keys : []),
    ...(await revocationsOf(platform, app, [...lineage.ancestors(), ...lineage.allPredecessors])),
  ]);
  if (seen.size === 0) return;
  const items = await readGrants(tab);
  const revived = items.filter((item) => isInvitation(item) && seen.has(item.key));
  await commitEach(tab, [...revived.map(revocationOf), ...removals(items, [...seen])]);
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

function revocationOf({ key }: ItemView): Instruction[] {
  return [{ op: 'DELETE_PREFIX', key }];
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
    .map(revocationOf);
}

function removals(items: readonly ItemView[], saved: readonly string[]): Instruction[][] {
  const current = byKey(items);
  return saved.flatMap((key): Instruction[][] => {
    const invitation = current.get(invitationKeyOf(invitationOfKey(key) ?? ''));
    if (invitation === undefined || current.has(key)) return [];
    const exists: Instruction = { op: 'ASSERT_VERSION', key: invitation.key, version: invitation.version };
    return [[exists, { op: 'SET', key, val: '1' }]];
  });
}
