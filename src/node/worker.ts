import { expose } from 'comlink';
import { APP_NODE } from './app-node.ts';
import { BROWSER_WORKER } from './platform/browser-platform.ts';
import { WorkerMain } from './worker-main.ts';

// An app's worker.

expose(new WorkerMain(BROWSER_WORKER, APP_NODE, false).api);

// A deploy may remove this file while the page is open. So the page gets a copy from the browser's cache.
if (location.protocol.startsWith('http'))
  fetch(location.href, { cache: 'force-cache' })
    .then(async (response) => response.ok && postMessage({ script: await response.blob() }))
    .catch(() => undefined); // Without a copy, the page asks for a reload when it needs another worker.
