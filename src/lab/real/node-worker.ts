import { watchWorker, type NodeWorker } from '../../tab/index.ts';

function startWorker(): NodeWorker {
  // Bundlers recognise the worker only in exactly this form.
  const worker = new Worker(new URL('../node/worker.ts', import.meta.url), {
    type: 'module',
    name: 'tabraft',
  });
  return watchWorker(worker);
}

let ready: NodeWorker | null = null;

/** Starts the worker early, while the configuration loads, so that its startup is not delayed by rendering. */
export function prepareWorker(): void {
  ready = startWorker();
}

export function takeWorker(): NodeWorker {
  const taken = ready ?? startWorker();
  ready = null;
  return taken;
}
