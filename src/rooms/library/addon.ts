/**
 * The library's exports for add-ons, in addition to the public types. `seam/seam.ts` defines the interface between the
 * library and an add-on. Values exported here must be small and pure, because they are copied into the add-on's bundle.
 * The package does not export this module.
 */

export { SEAM, SEAM_ADDITIONS } from './seam/seam.ts';
export type {
  ActionsHealth,
  CallerInvitation,
  GuestCall,
  GuestSeam,
  InvitationAt,
  MemberSeam,
  Seam,
  ViewParts,
} from './seam/seam.ts';
export * from './seam/action-protocol.ts';

export { momentOf, PARTED_MS, sleep, type Moment } from '../../shared/base/clock.ts';
export {
  afterTimeout,
  deadlineOf,
  dueAt,
  TransferProgress,
  type Deadline,
  type Timeout,
} from '../../shared/base/deadline.ts';
export { checkNames } from '../../shared/config/option-names.ts';
export { ClusterError } from '../../tab/api/cluster-error.ts';
export { overflowAsIssue } from '../../tab/api/schemas.ts';

// Keys
export type { Instruction } from '../../core/kv/instruction.ts';
export {
  boundsOfPrefix,
  isInside,
  isWithin,
  prefixAround,
  rangeOfPrefix,
  type Bounds,
  type KeyRange,
} from '../../core/kv/range.ts';
export { RESERVED, VERSION_MARKERS, versionMarkerOf } from '../../core/kv/reserved.ts';
export { byKey, inRangeOrder, unchangedIn, type ItemView } from '../../node/contract/item-view.ts';
export { scopeId, type KeyScope } from '../../node/contract/key-scope.ts';
export { extentOf } from '../../node/contract/windows.ts';
export type { ScopeIndex } from '../../node/contract/scope-index.ts';
export type { Claim } from '../../tab/data/calls/claims.ts';
export type { Mirror, MirrorTable } from './data/views/mirror.ts';
export type { WaitOptions } from './data/transactions/pending-reads.ts';
export type { ReadSet } from './data/transactions/read-set.ts';
export type { WriteOverlay, Source, Write } from './data/transactions/write-overlay.ts';
