import { expose } from 'comlink';
import { APP_NODE } from './app-node.ts';
import { BROWSER_WORKER } from './browser-platform.ts';
import { WorkerMain } from './worker-main.ts';

// An app's worker.

expose(new WorkerMain(BROWSER_WORKER, APP_NODE, false).api);
