/**
 * The seam for code that builds on the library: another platform, configuration or worker, and messages between pages.
 * The add-ons, the lab, the simulator and the test kits import only this module and `index.ts`. The package does not export it.
 */

import type { Pairing } from '../lab/pairing/pairing.ts';

// Opening a cluster
export type { AppSetup } from './app/app-cluster.ts';
export { ClusterTab } from './member/cluster-tab.ts';
export { TEST_HOOK, type TestHook } from './open/test-hook.ts';

// Platforms
export { findMissingNeed, hasWebRtc, type MissingNeed } from './net/needs.ts';
export { browserMeshWeb } from './browser/mesh-web.ts';
export { watchWorker } from './browser/node-worker.ts';
export { browserPlatform } from './browser/platform.ts';
export { RELOAD } from './supervisor/platform.ts';
export type {
  Catalog,
  CatalogEntry,
  HintStorage,
  NodeWorker,
  PageEvent,
  PageMesh,
  Platform,
  WorkerFailure,
} from './supervisor/platform.ts';
export type { MeshWeb } from './mesh/paths/mesh-web.ts';
export type { WebCrypto } from './net/web.ts';

// The node in the worker
export { NodeHandle, type HandleOptions, type PageMessages } from './supervisor/node-handle.ts';
export {
  ENDED,
  NodeGone,
  nullIfGone,
  OperationCalls,
  SILENT,
  WORKER_GRACE_MS,
} from './supervisor/operation-calls.ts';
export { phaseOf, whyNotStartAnew } from './supervisor/phase.ts';

// Keys and locks
export { ClusterError } from './api/cluster-error.ts';
export { TEXT } from './api/codec.ts';
export { consistencyOf, timeoutOf } from './data/calls/call-options.ts';
export type { DataCalls } from './data/calls/data-calls.ts';
export { originalName } from './data/locks/lock-arguments.ts';
export { SharedData } from './data/writes/shared-data.ts';
export { checkKey, checkValue, checkWrite } from '../base/text-checks.ts';

// Add-ons
export type { Instruction } from '../core/kv/instruction.ts';
export { boundsOfPrefix, isWithin, type KeyRange } from '../core/kv/range.ts';
export { HIDES_KEYS, RESERVED } from '../core/kv/reserved.ts';
export { checkNames } from '../config/option-names.ts';
export type { ItemView } from '../node/contract/item-view.ts';
export { contains, covers, scopeId, type KeyScope } from '../node/contract/key-scope.ts';
export { sleep } from '../base/clock.ts';
export type { Claim } from './data/calls/claims.ts';
export { inRangeOrder, type Layer, type Source, type Write } from './data/transactions/layer.ts';
export type { Mirror } from './data/reads/mirror.ts';
export * from './seam/action-protocol.ts';
export { SEAM, type CallerSeam } from './seam/caller-seam.ts';
export type { Seam } from './app/member-seam.ts';
export type { Topics } from './topics/topics.ts';

// Guests
export type { GuestData } from './guests/client/guest-data.ts';
export { MessageStream } from './guests/protocol/message-stream.ts';
export { parseGuestLink } from './api/guest-link.ts';
export { GUEST_PROTOCOL, type MemberMessage } from './guests/protocol/messages.ts';
export { keysOfGrant, termsOf } from './guests/protocol/grants.ts';
export { guestNetworkOf } from './guests/network/guest-network.ts';
export {
  type GuestKeys,
  type GuestNetwork,
  type MemberSearch,
  MAX_WIRE_CHARS,
  type Wire,
} from './guests/network/network.ts';

// Invitations and connections between pages
export {
  DAMAGED_LINK,
  fragmentOf,
  mayHaveLostItsCase,
  offerIn,
  parseFragment,
  type Fragment,
} from './net/fragment.ts';
export { IceServers } from './net/ice-servers.ts';
export { Mesh, type MeshHandlers } from './mesh/mesh.ts';
export { Id, type TopicMessage } from './mesh/messages/messages.ts';
export { isLocalHost, missingPermission } from './net/network-permission.ts';
export type { CodeProblem, Entered, Pairing, ShownCode } from '../lab/pairing/pairing.ts';
export type { LinkChannel, PathKind } from './net/path.ts';
export { WITHOUT_NODE } from './mesh/remote/remote-context.ts';
export { createSecret, deriveKeys, SECRET_BYTES } from './net/secret.ts';
export type { KnownPeer } from './mesh/topology/control-router.ts';
export { FEW_TABS } from './mesh/topology/topology.ts';

/** Few pages connect without a signaling server, so that code is loaded on demand. */
export async function loadPairing(): Promise<typeof Pairing> {
  return (await import('../lab/pairing/pairing.ts')).Pairing;
}
