/**
 * The seam for code that builds on the library: another platform, configuration or worker, and messages between pages.
 * The add-ons, the lab, the simulator and the test kits import only this module and `index.ts`. The package does not export it.
 */

import type { Pairing } from './mesh/pairing.ts';

// Opening a cluster
export type { AppSetup } from './app-cluster.ts';
export { ClusterTab } from './cluster-tab.ts';
export { TEST_HOOK, type TestHook } from './test-hook.ts';

// Platforms
export { findMissingNeed, hasWebRtc, type MissingNeed } from './browser/needs.ts';
export { browserMeshWeb } from './browser/mesh-web.ts';
export { watchWorker } from './browser/node-worker.ts';
export { browserPlatform } from './browser/platform.ts';
export { RELOAD } from './platform.ts';
export type {
  Catalog,
  CatalogEntry,
  HintStorage,
  NodeWorker,
  PageEvent,
  PageMesh,
  Platform,
  WorkerFailure,
} from './platform.ts';
export type { MeshWeb } from './mesh/mesh-web.ts';
export type { WebCrypto } from './web.ts';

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
export { ClusterError } from './cluster-error.ts';
export { TEXT } from './data/codec.ts';
export { consistencyOf, timeoutOf } from './data/call-options.ts';
export type { DataCalls } from './data/data-calls.ts';
export { originalName } from './data/lock-arguments.ts';
export { SharedData } from './data/shared-data.ts';
export { checkKey, checkValue, checkWrite } from '../runtime/text-checks.ts';

// Add-ons
export type { Instruction } from '../core/kv/instruction.ts';
export { boundsOfPrefix, isWithin, type KeyRange } from '../core/kv/range.ts';
export { HIDES_KEYS, RESERVED } from '../core/kv/reserved.ts';
export { checkNames } from '../config/option-names.ts';
export type { ItemView } from '../node/item-view.ts';
export { contains, covers, scopeId, type KeyScope } from '../node/key-scope.ts';
export { sleep } from '../runtime/clock.ts';
export type { Claim } from './data/claims.ts';
export { inRangeOrder, type Layer, type Source, type Write } from './data/layer.ts';
export type { Mirror } from './data/mirror.ts';
export * from './action-protocol.ts';
export { SEAM, type CallerSeam } from './caller-seam.ts';
export type { Seam } from './seam.ts';
export type { Topics } from './topics.ts';

// Guests
export type { GuestData } from './guests/client/guest-data.ts';
export { Line } from './guests/line.ts';
export { parseGuestLink } from './guests/link.ts';
export { GUEST_PROTOCOL, type MemberMessage } from './guests/protocol.ts';
export { keysOfGrant, termsOf } from './guests/grants.ts';
export { guestNetworkOf } from './guests/network/guest-network.ts';
export {
  type Door,
  type GuestNetwork,
  type HostSearch,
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
} from './mesh/fragment.ts';
export { IceServers } from './mesh/ice-servers.ts';
export { Mesh, type MeshHandlers } from './mesh/mesh.ts';
export { Id, type TopicMessage } from './mesh/messages.ts';
export { isLocalHost, missingPermission } from './mesh/network-permission.ts';
export type { CodeProblem, Entered, Pairing, ShownCode } from './mesh/pairing.ts';
export type { LinkChannel, PathKind } from './mesh/path.ts';
export { WITHOUT_NODE } from './mesh/remote-context.ts';
export { createSecret, deriveKeys, SECRET_BYTES } from './mesh/secret.ts';
export type { KnownPeer } from './mesh/control-router.ts';
export { FEW_TABS } from './mesh/topology.ts';

/** Few pages connect without a signaling server, so that code is loaded on demand. */
export async function loadPairing(): Promise<typeof Pairing> {
  return (await import('./mesh/pairing.ts')).Pairing;
}
