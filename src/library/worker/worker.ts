import { createRoomWorker } from './app-node.ts';
import { BROWSER_ROOM_WORKER } from './platform/platform.ts';
import { expose } from 'comlink';

// An app's worker. An import of this file in a page or in Node does nothing.

if ('WorkerGlobalScope' in globalThis) {
  expose(createRoomWorker(BROWSER_ROOM_WORKER));
  // If the script cannot be copied, the page asks the user to reload when it needs another worker.
  if (location.protocol.startsWith('http')) sendCopy().catch(() => undefined);
}

/** A deploy may remove this file while the page is open. So the page gets a copy from the browser's cache. */
async function sendCopy(): Promise<void> {
  const response = await fetch(location.href, { cache: 'force-cache' });
  if (response.ok) postMessage({ script: await response.blob() });
}
