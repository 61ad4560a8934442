import { estimateStorage } from '../../base/estimate-storage.ts';
import { rollbackDatabase } from '../../node/platform/rollback-database.ts';
import { roomIdOf } from '../net/secret.ts';
import type { RoomPlatform } from '../supervisor/room-platform.ts';
import { announceDeletion, onDeletion } from './deletion-notices.ts';
import { erase, hasReplica } from './deletion.ts';
import { canShareHints } from './hint-storage.ts';
import { hasServiceWorker } from './page.ts';
import { browserPlatform } from './platform.ts';
import { claimSelfId } from './self-ids.ts';

export function browserRoomPlatform(...given: Parameters<typeof browserPlatform>): RoomPlatform {
  return {
    ...browserPlatform(...given),
    heldLocks: async () => (await navigator.locks.query()).held?.flatMap(({ name }) => name ?? []) ?? [],
    roomIdOf,
    claimSelfId,
    rollbacks: rollbackDatabase,
    siteStorage: async () => ({
      ...(await estimateStorage()),
      isPersistent: await navigator.storage.persisted(),
    }),
    canShareHints,
    hasServiceWorker,
    announceDeletion,
    onDeletion,
    hasReplica,
    erase,
  };
}
