import * as Comlink from 'comlink';
import { runTest } from './runner.ts';
import type { TestWorkerApi } from './test-contract.ts';

// This runs in a worker: a hidden page's timers fire once a second, and the checker's search would freeze the page.

let cancelling = new AbortController();

const api: TestWorkerApi = {
  async run(test, options, actions, port, listener) {
    cancelling = new AbortController();
    return runTest(test, options, {
      port,
      actions,
      signal: cancelling.signal,
      onStep: (text) => listener.onStep(text),
      onProgress: (progress) => listener.onProgress(progress),
      onObstacles: (obstacles) => listener.onObstacles(obstacles),
      condition: () => listener.condition(),
    });
  },
  cancel: () => cancelling.abort(),
};

Comlink.expose(api);
