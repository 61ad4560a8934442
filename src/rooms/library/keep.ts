/** The library's exports for `tabraft keep` (docs/decisions/membership.md). The package does not export this module. */

export { isGuestLink } from './api/guest-link.ts';
export { DAMAGED_LINK, parseFragment } from '../../tab/net/fragment.ts';
export { KEEPER_HOOK, type KeeperHook, type RoomOpening } from './open/keeper-hook.ts';
export { REQUEST_TOPIC, VERSION_KEY, type CallRequest } from './seam/action-protocol.ts';
export { SEAM, type MemberSeam } from './seam/seam.ts';
export { SILENT_NODE } from './status/diagnosis.ts';
export { redact } from './status/logger.ts';
export { NEWER_GUEST } from './status/problem.ts';
