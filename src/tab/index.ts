/**
 * The page-side exports for the lab, which opens a tab with its own configuration and worker, and sends its own
 * messages between pages (docs/internals/architecture.md). The node simulator, which the lab includes, uses them too. The
 * package does not export this module.
 */

// Opening a tab
export { browserMeshWeb } from './browser/mesh-web.ts';
export { watchWorker } from './browser/node-worker.ts';
export { browserPlatform } from './browser/platform.ts';
export { MemberTab } from './member-tab.ts';
export { findMissingNeed, hasWebRtc, type MissingNeed } from './net/needs.ts';
export type { NodeWorker, PageMesh, Platform } from './supervisor/platform.ts';

// The node in the worker
export type { PageMessages } from './supervisor/connections.ts';
export { NodeHandle, type HandleOptions } from './supervisor/node-handle.ts';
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
export { ClusterError, type ErrorCode } from './api/cluster-error.ts';
export type * from './api/types.ts';
export { TEXT } from './api/codec.ts';
export { consistencyOf, timeoutOf } from './data/calls/call-options.ts';
export type { DataCalls } from './data/calls/data-calls.ts';
export { SharedData } from './data/writes/shared-data.ts';

// Links
export {
  DAMAGED_LINK,
  fragmentOf,
  fragmentWithOffer,
  mayHaveLostItsCase,
  offerIn,
  parseFragment,
  type Fragment,
} from './net/fragment.ts';
export {
  createSecret,
  deriveKeys,
  sealBytes,
  SECRET_BYTES,
  unsealBytes,
  type ClusterKeys,
} from './net/secret.ts';

// Connections between pages
export { Mesh, type MeshHandlers } from './mesh/mesh.ts';
export { Id } from './mesh/messages/messages.ts';
export { CONNECT_TIMEOUT_MS, type Connection } from './webrtc/connection.ts';
export { WITHOUT_NODE } from './mesh/remote/remote-context.ts';
export type { KnownPeer } from './mesh/topology/control-router.ts';
export { FEW_TABS } from './mesh/topology/topology.ts';
export { IceServers } from './webrtc/ice-servers.ts';
export { isLocalHost, missingPermission } from './webrtc/network-permission.ts';
export type { LinkChannel, PathKind } from './net/path.ts';
