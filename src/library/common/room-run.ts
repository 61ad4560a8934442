import type { RoomApi, RoomConfig, RoomStatus } from '../contract/room-contract.ts';
import type { NodeHandle } from '../../tab/supervisor/node-handle.ts';

/** The handle of a room's node, for the modules that `AppHandle` itself imports. */
export type RoomRun = NodeHandle<RoomStatus, RoomConfig, RoomApi>;
