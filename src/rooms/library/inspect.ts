/**
 * The library internals that `tabraft/devtools` uses. Values exported here must be small and pure, because they are
 * copied into its bundle. The package does not export this module.
 */

export { INSPECTION } from './seam/inspection.ts';
export type { CodecKind, InspectedRun, Inspection, MemberInspection } from './seam/inspection.ts';
export { TAB_PARTS } from './seam/common-seam.ts';
export type { MemberParts } from './app/member-seam.ts';
export type { GuestData } from './guests/client/guest-data.ts';
export type { Wire } from './guests/network/network.ts';
export type { PathKind } from '../../tab/net/path.ts';
export { hintStorage } from '../../tab/browser/hint-storage.ts';
export type { ParseLoss } from '../../tab/api/parse-loss.ts';
