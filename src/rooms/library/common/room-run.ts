import type { RoomApi, RoomConfig, RoomStatus } from '../contract/room-contract.ts';
import type { NodeHandle } from '../../../tab/supervisor/node-handle.ts';

/** The handle of a room's node. Modules that `AppHandle` imports use this type to avoid an import cycle. */
export type RoomRun = NodeHandle<RoomStatus, RoomConfig, RoomApi>;
