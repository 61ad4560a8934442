import { messageOf } from '../../core/common/error-text.ts';
import { watchWorker } from './node-worker.ts';
import { RELOAD, type NodeWorker } from '../supervisor/platform.ts';

/** Where the node's worker is: the address of its file, or a function that starts it. */
export type WorkerSource = string | URL | (() => Worker);

const OPTIONS = { type: 'module', name: 'tabraft' } as const;

/** The dev server of Vite 6 and 7 moves the library into this folder, without its worker. */
const ADVICE = import.meta.url.includes('/.vite/deps/')
  ? "Vite has moved tabraft away from its worker. Add the plugin of tabraft/vite, or set optimizeDeps.exclude to ['tabraft']."
  : 'The file worker.js of tabraft must be beside the script that holds the library, or the ' +
    'option "worker" must say where it is. Some bundlers need a line of configuration for that: docs/frameworks.md of the ' +
    'package shows it for each. A Content-Security-Policy must allow it, too (worker-src).';

/**
 * Returns the function that starts the workers of one opening. A deploy may remove the worker's file. After a worker
 * has failed to load, the next one starts from the copy of the script that an earlier worker has sent, and further
 * attempts alternate between the two.
 */
export function workerStarter(source: WorkerSource | null): () => NodeWorker {
  let script: Blob | null = null;
  let usesCopy = false;
  let advice = ADVICE;
  return () => {
    const copy = usesCopy ? script : null;
    try {
      const worker = copy !== null ? workerOf(copy) : source === null ? ownWorker() : workerFrom(source);
      const onMessage = ({ data }: MessageEvent<{ readonly script?: Blob }>): void => {
        script ??= data.script ?? null;
        advice = RELOAD;
      };
      worker.addEventListener('message', onMessage);
      worker.addEventListener('error', ({ message }) => {
        if (!message || copy !== null) usesCopy = copy === null;
      });
      return watchWorker(worker, advice);
    } catch (error) {
      usesCopy = false;
      throw new Error(`The node’s worker has failed: ${messageOf(error)}. ${advice}`, { cause: error });
    }
  };
}

function workerOf(script: Blob): Worker {
  const url = URL.createObjectURL(script);
  const worker = new Worker(url, OPTIONS);
  for (const type of ['message', 'error'])
    worker.addEventListener(type, () => URL.revokeObjectURL(url), { once: true });
  return worker;
}

function workerFrom(source: WorkerSource): Worker {
  return typeof source === 'function' ? source() : new Worker(source, OPTIONS);
}

function ownWorker(): Worker {
  try {
    // Bundlers find the file only in exactly this form. scripts/build-package.mjs puts the name of the built file
    // there.
    return new Worker(new URL('../../node/worker.ts', import.meta.url), { type: 'module', name: 'tabraft' });
  } catch (error) {
    if (!(error instanceof DOMException && error.name === 'SecurityError')) throw error;
    return workerOfAnotherOrigin(import.meta.url);
  }
}

/** Browsers start no worker from another origin. A worker of the page's own origin may import one. */
function workerOfAnotherOrigin(library: string): Worker {
  importing ??= URL.createObjectURL(
    new Blob([`import ${JSON.stringify(new URL('worker.js', library).href)};`], { type: 'text/javascript' }),
  );
  return new Worker(importing, OPTIONS);
}

/** Lasts as long as the page, since each restart of a node needs it. */
let importing: string | null = null;
