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
 * Repeats the revocations and guest removals that this browser has seen, or has saved in rollbacks. An ended grant never
 * becomes valid again, so any tab may do this any number of times.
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
  // A room can lose its own revocations only in a fork, so other rooms skip the read.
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
    // The items and the fingerprint must describe the same history.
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

/** The saved replica once had every invitation of the common history, so it has revoked those that it lacks. */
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
