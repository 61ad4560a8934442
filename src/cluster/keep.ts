/** What `tabraft keep` imports from the library (docs/decisions/0080). The package does not export this module. */

export { isGuestLink } from './api/guest-link.ts';
export { DAMAGED_LINK, parseFragment } from './net/fragment.ts';
export { KEEPER_HOOK, type KeeperHook, type RoomOpening } from './open/keeper-hook.ts';
export { SILENT_NODE } from './status/diagnosis.ts';
export { redact } from './status/logger.ts';
