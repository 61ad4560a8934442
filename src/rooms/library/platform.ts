/**
 * The library internals that the simulator and the test kits use to replace the browser, observe tabs and inject faults
 * (docs/internals/architecture.md). The package does not export this module.
 */

// Interfaces that a platform implements
export { RELOAD } from '../../tab/supervisor/stop-advice.ts';
export type {
  Catalog,
  CatalogEntry,
  HintStorage,
  NodeWorker,
  PageEvent,
  PageMesh,
  WorkerFailure,
} from '../../tab/supervisor/platform.ts';
export type { AppRecords, AppStore } from './common/app-records.ts';
export type { RoomPlatform } from './common/room-platform.ts';
export { PAGE_LIMITS, type PageLimits } from './contract/page-limits.ts';
export type { MeshWeb } from '../../tab/webrtc/mesh-web.ts';
export type { WebCrypto } from '../../tab/net/web.ts';

// Building blocks for implementing a platform
export { watchWorker } from '../../tab/browser/node-worker.ts';
export { wrapWorker } from '../../tab/supervisor/wrap-worker.ts';
export { withOthersAway, withoutRedirect } from '../../tab/supervisor/platform.ts';
export { guestNetworkOf } from './guests/network/guest-network.ts';
export type { GuestKeys, GuestNetwork, GuestSide, MemberSearch, Wire } from './guests/network/network.ts';
export { Mesh, type MeshHandlers } from '../../tab/mesh/mesh.ts';
export { IceServers } from '../../tab/webrtc/ice-servers.ts';
export type { PathKind } from '../../tab/net/path.ts';
export { deriveKeys, roomIdOf } from '../../tab/net/secret.ts';

// Hooks into a tab
export type { AppSetup } from './app/app-cluster.ts';
export type { MemberParts } from './app/member-seam.ts';
export { hasClosedViews } from './data/views/closed-views.ts';
export { originalName } from '../../tab/data/locks/lock-arguments.ts';
export type { SharedData } from '../../tab/data/writes/shared-data.ts';
export type { GuestData } from './guests/client/guest-data.ts';
export type { TopicMessage } from '../../tab/mesh/messages/messages.ts';
export { TEST_HOOK, type TestHook } from './open/test-hook.ts';
export { TAB_PARTS } from './seam/common-seam.ts';
export { CLOCK_TOPIC } from './topics/shared-clock.ts';
export type { Topics } from '../../tab/supervisor/topics.ts';

// For simulating a guest that violates the protocol
export { parseGuestLink } from './api/guest-link.ts';
export { MessageStream } from './guests/protocol/message-stream.ts';
export { GUEST_PROTOCOL, type MemberMessage } from './guests/protocol/messages.ts';
