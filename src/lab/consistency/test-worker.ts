import * as Comlink from 'comlink';
import type { TracePage } from '../model/api.ts';
import type { ClusterPort } from '../../harness/cluster/cluster-port.ts';
import { endpointOf } from '../../harness/cluster/endpoint.ts';
import { TraceMonitor } from '../../harness/engine/trace-monitor.ts';
import { runTest } from '../../harness/engine/runner.ts';
import type { TestWorkerApi } from './page-tests.ts';

// Tests run in a worker, because a hidden page's timers are throttled to once a second, and because the checker's
// search would freeze the page.

const TRACE_TIMEOUT_MS = 2000;

let cancelling = new AbortController();

const api: TestWorkerApi = {
  async run(test, options, actions, port, listener) {
    cancelling = new AbortController();
    return runTest(test, options, {
      port,
      actions,
      traces: new TraceMonitor({ from: 'now', page: (member, after) => tracePage(port, member, after) }),
      signal: cancelling.signal,
      onStep: (text) => listener.onStep(text),
      onProgress: (progress) => listener.onProgress(progress),
      onObstacles: (obstacles) => listener.onObstacles(obstacles),
      condition: () => listener.condition(),
    });
  },
  cancel: () => cancelling.abort(),
};

async function tracePage(port: ClusterPort, member: string, after: number): Promise<TracePage | null> {
  const call = endpointOf(port, member).trace.page(after, { timeoutMs: TRACE_TIMEOUT_MS });
  // The call rejects if the node has stopped, or keeps no trace.
  const response = await call.catch(() => null);
  return response !== null && 'lines' in response ? response : null;
}

Comlink.expose(api);
