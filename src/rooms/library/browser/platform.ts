import { estimateStorage } from '../../../shared/base/estimate-storage.ts';
import { rollbackDatabase } from '../rollbacks/rollback-database.ts';
import { roomIdOf } from '../../../tab/net/secret.ts';
import type { RoomPlatform } from '../common/room-platform.ts';
import { PAGE_LIMITS } from '../contract/page-limits.ts';
import { openAppStore } from './app-database.ts';
import { announceDeletion, onDeletion } from './deletion-notices.ts';
import { eraseRoom, hasReplica, listReplicas } from './deletion.ts';
import { canShareHints, storedKeys, tryToStore } from '../../../tab/browser/hint-storage.ts';
import { hasServiceWorker } from '../../../tab/browser/page.ts';
import { browserPlatform } from '../../../tab/browser/platform.ts';
import { withEarlySocket } from './early-socket.ts';
import { recordDatabase } from './record-database.ts';
import { claimSelfId } from './self-ids.ts';

export function browserRoomPlatform(...given: Parameters<typeof browserPlatform>): RoomPlatform {
  return {
    ...withEarlySocket(browserPlatform(...given), 'tabraft/member-socket'),
    limits: PAGE_LIMITS,
    heldLocks: async () => (await navigator.locks.query()).held?.flatMap(({ name }) => name ?? []) ?? [],
    holdLock,
    roomIdOf,
    claimSelfId,
    rollbacks: rollbackDatabase,
    records: recordDatabase,
    siteStorage: async () => ({
      ...(await estimateStorage()),
      isPersistent: await navigator.storage.persisted(),
    }),
    keepStorage,
    openAppStore,
    tryToStore,
    canShareHints,
    storedKeys,
    hasServiceWorker,
    announceDeletion,
    onDeletion,
    hasReplica,
    listReplicas,
    eraseRoom,
  };
}

/** Firefox and its derivatives would show a prompt. Other browsers decide silently, and may agree on a later visit. */
function keepStorage(): void {
  if (navigator.userAgent.includes('Gecko/')) return;
  // A refusal leaves the room usable, and `diagnose` reports it.
  (navigator.storage as Partial<StorageManager> | undefined)?.persist?.().catch(() => undefined);
}

function holdLock(name: string): Promise<() => void> {
  return new Promise((resolve, reject) => {
    const hold = (): Promise<void> => new Promise((release) => resolve(() => release()));
    navigator.locks.request(name, { mode: 'shared' }, hold).catch(reject);
  });
}
