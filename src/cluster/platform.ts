/**
 * What another platform imports from the library: the simulator and the test kits (docs/decisions/library.md). They replace the
 * browser, and watch or disturb a tab. The package does not export this module.
 */

// What a platform provides
export { RELOAD } from './supervisor/stop-advice.ts';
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
export type { RoomPlatform } from './supervisor/room-platform.ts';
export { PAGE_LIMITS, type PageLimits } from './supervisor/page-limits.ts';
export type { MeshWeb } from './mesh/paths/mesh-web.ts';
export type { WebCrypto } from './net/web.ts';

// Building blocks for implementing a platform
export { watchWorker } from './browser/node-worker.ts';
export { guestNetworkOf } from './guests/network/guest-network.ts';
export type { GuestKeys, GuestNetwork, GuestSide, MemberSearch, Wire } from './guests/network/network.ts';
export { Mesh, type MeshHandlers } from './mesh/mesh.ts';
export { IceServers } from './net/ice-servers.ts';
export type { PathKind } from './net/path.ts';
export { deriveKeys, roomIdOf } from './net/secret.ts';

// Hooks into a tab
export type { AppSetup } from './app/app-cluster.ts';
export type { MemberParts } from './app/member-seam.ts';
export { originalName } from './data/locks/lock-arguments.ts';
export type { GuestData } from './guests/client/guest-data.ts';
export type { TopicMessage } from './mesh/messages/messages.ts';
export { TEST_HOOK, type TestHook } from './open/test-hook.ts';
export { TAB_PARTS } from './seam/common-seam.ts';
export { CLOCK_TOPIC } from './topics/shared-clock.ts';
export type { Topics } from './topics/topics.ts';

// A page without a mesh, for the simulation of locks and watches on bare nodes
export { TEXT } from './api/codec.ts';
export { SharedData } from './data/writes/shared-data.ts';
export { OperationCalls } from './supervisor/operation-calls.ts';

// A guest that ignores the rules
export { parseGuestLink } from './api/guest-link.ts';
export { MessageStream } from './guests/protocol/message-stream.ts';
export { GUEST_PROTOCOL, type MemberMessage } from './guests/protocol/messages.ts';
