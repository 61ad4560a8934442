import { createRoomWorker } from './app-node.ts';
import { BROWSER_ROOM_WORKER } from './platform/platform.ts';
import { expose } from 'comlink';

// The entry point of an app's worker. Importing this file in a page or in Node does nothing.

if ('WorkerGlobalScope' in globalThis) {
  expose(createRoomWorker(BROWSER_ROOM_WORKER));
  // Ignore a failure to copy the script. If the page later cannot start a worker, it asks the user to reload.
  if (location.protocol.startsWith('http')) sendCopy().catch(() => undefined);
}

/**
 * Sends this script to the page, preferably from the browser's cache. The page can then start more workers even if a
 * deployment removes the file from the server.
 */
async function sendCopy(): Promise<void> {
  const response = await fetch(location.href, { cache: 'force-cache' });
  if (response.ok) postMessage({ script: await response.blob() });
}
