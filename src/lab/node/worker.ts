import { expose } from 'comlink';
import { BROWSER_WORKER } from '../../node/platform/browser-platform.ts';
import { createLabWorker } from './lab-worker.ts';

expose(createLabWorker(BROWSER_WORKER));
