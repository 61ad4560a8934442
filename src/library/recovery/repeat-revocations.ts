import type { Instruction } from '../../core/kv/instruction.ts';
import { rangeOfPrefix } from '../../core/kv/range.ts';
import { INVITATIONS_PREFIX } from '../../core/kv/reserved.ts';
import { byKey, type ItemView } from '../../node/contract/item-view.ts';
import { commonIndex } from '../contract/fingerprint.ts';
import { invitationKeyOf, invitationOfKey, isInvitation } from '../guests/protocol/grants.ts';
import type { AppHandle } from '../member/app-handle.ts';
import type { RoomTab } from '../member/room-tab.ts';
import { Rollbacks } from '../rollbacks/rollbacks.ts';

/**
 * Repeats the revocations and guest removals of the replicas that this browser has saved as rollbacks. An ended grant
 * never becomes valid again, so any tab may do this any number of times.
 */
export async function repeatRevocations<V>({ setup, data }: RoomTab<V>, run: AppHandle): Promise<void> {
  if (run.status?.hasGuestKeys !== true) return;
  const rollbacks = new Rollbacks(setup.platform.rollbacks, run.replica.target.clusterId);
  for (const { fingerprint, grantKeys } of await rollbacks.entries()) {
    if (grantKeys === undefined) continue;
    const items = await data.withOwnTimeout((timeout) =>
      data.items(rangeOfPrefix(INVITATIONS_PREFIX), { timeout }, 'apart'),
    );
    // The items and the fingerprint must describe the same history.
    if (!run.servesData) return;
    const common = commonIndex(fingerprint, await run.node.fingerprint());
    for (const instructions of [
      ...revocations(items, new Set(grantKeys), common),
      ...removals(items, grantKeys),
    ])
      await data.withOwnTimeout((timeout) => data.commit(instructions, timeout, 'first'));
  }
}

/** The saved replica once had every invitation of the common history, so it has revoked those that it lacks. */
function revocations(
  items: readonly ItemView[],
  saved: ReadonlySet<string>,
  common: number,
): Instruction[][] {
  return items
    .filter((item) => isInvitation(item) && item.createdRevision <= common && !saved.has(item.key))
    .map(({ key }) => [{ op: 'DELETE_PREFIX', key }]);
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
