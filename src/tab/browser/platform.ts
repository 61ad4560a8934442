import { pageClock } from './page-clock.ts';
import { Mesh } from '../mesh/mesh.ts';
import { createSecret, deriveKeys } from '../net/secret.ts';
import { TAB_LIMITS } from '../supervisor/tab-limits.ts';
import type { NodeWorker, Platform } from '../supervisor/platform.ts';
import { ClusterCatalog } from './catalog.ts';
import { hintStorage } from './hint-storage.ts';
import { browserMeshWeb } from './mesh-web.ts';
import { onPageEvent } from './page.ts';
import { usedKeys } from './used-keys.ts';

/** Creates the `Platform` for a real browser. `warn` is called if Web Storage is full or blocked. */
export function browserPlatform(
  startWorker: () => NodeWorker,
  warn: (text: string) => void = () => undefined,
): Platform {
  const web = browserMeshWeb();
  return {
    clock: pageClock,
    limits: TAB_LIMITS,
    createChannel: () => new MessageChannel(),
    startWorker,
    openSocket: (url) => web.openSocket(url),
    withLock: (...request) => web.withLock(...request),
    openMesh: (...parts) => new Mesh(web, ...parts),
    createSecret,
    deriveKeys,
    openCatalog: (app) => new ClusterCatalog(app),
    tabStorage: hintStorage('sessionStorage', warn),
    browserStorage: hintStorage('localStorage', warn),
    usedKeys,
    onPageEvent,
  };
}
