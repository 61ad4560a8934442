import { BROWSER_WORKER } from '../../../../node/platform/browser-platform.ts';
import type { WorkerPlatform } from '../../../../node/platform/platform.ts';
import { rollbackDatabase } from '../../rollbacks/rollback-database.ts';
import type { RollbackStore } from '../../rollbacks/rollbacks.ts';

/** Adds the platform services that a room's worker needs to hash replicas and save rollbacks. */
export interface RoomWorkerPlatform extends WorkerPlatform {
  readonly rollbacks: RollbackStore;
  readonly sha256: (data: Uint8Array<ArrayBuffer>) => Promise<ArrayBuffer>;
}

export const BROWSER_ROOM_WORKER: RoomWorkerPlatform = {
  ...BROWSER_WORKER,
  rollbacks: rollbackDatabase,
  sha256: (data) => crypto.subtle.digest('SHA-256', data),
};
