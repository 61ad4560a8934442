import { estimateStorage } from '../../base/estimate-storage.ts';
import { rollbackDatabase } from '../../node/platform/rollback-database.ts';
import { pageClock } from './page-clock.ts';
import { Mesh } from '../mesh/mesh.ts';
import { createSecret, deriveKeys, roomIdOf } from '../net/secret.ts';
import { PAGE_LIMITS } from '../supervisor/page-limits.ts';
import type { NodeWorker, Platform } from '../supervisor/platform.ts';
import { ClusterCatalog } from './catalog.ts';
import { announceDeletion, onDeletion } from './deletion-notices.ts';
import { erase, hasReplica } from './deletion.ts';
import { canShareHints, hintStorage } from './hint-storage.ts';
import { browserMeshWeb } from './mesh-web.ts';
import { hasServiceWorker, onPageEvent } from './page.ts';
import { claimSelfId } from './self-ids.ts';
import { usedKeys } from './used-keys.ts';

/** `warn` is called if Web Storage is full or blocked. */
export function browserPlatform(
  startWorker: () => NodeWorker,
  warn: (text: string) => void = () => undefined,
): Platform {
  const web = browserMeshWeb();
  return {
    clock: pageClock,
    limits: PAGE_LIMITS,
    createChannel: () => new MessageChannel(),
    startWorker,
    openSocket: (url) => web.openSocket(url),
    withLock: (...request) => web.withLock(...request),
    heldLocks: async () => (await navigator.locks.query()).held?.flatMap(({ name }) => name ?? []) ?? [],
    openMesh: (...parts) => new Mesh(web, ...parts),
    createSecret,
    deriveKeys,
    roomIdOf,
    claimSelfId,
    openCatalog: (app) => new ClusterCatalog(app),
    rollbacks: rollbackDatabase,
    siteStorage: async () => ({
      ...(await estimateStorage()),
      isPersistent: await navigator.storage.persisted(),
    }),
    tabStorage: hintStorage('sessionStorage', warn),
    browserStorage: hintStorage('localStorage', warn),
    canShareHints,
    usedKeys,
    hasServiceWorker,
    announceDeletion,
    onDeletion,
    hasReplica,
    erase,
    onPageEvent,
  };
}
