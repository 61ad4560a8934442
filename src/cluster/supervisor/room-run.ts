import type { RoomApi, RoomConfig, RoomStatus } from '../../node/contract/room-contract.ts';
import type { NodeHandle } from './node-handle.ts';

/** The handle of a room's node, for the modules that `AppHandle` itself imports. */
export type RoomRun = NodeHandle<RoomStatus, RoomConfig, RoomApi>;
