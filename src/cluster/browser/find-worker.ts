import { messageOf } from '../../core/error-text.ts';
import { watchWorker } from './node-worker.ts';
import type { NodeWorker } from '../platform.ts';

/** Where the node's worker is: the address of its file, or a function that starts it. */
export type WorkerSource = string | URL | (() => Worker);

const OPTIONS = { type: 'module', name: 'tabraft' } as const;

/** The dev server of Vite 6 and 7 moves the library there, without its worker. */
const ADVICE = import.meta.url.includes('/.vite/deps/')
  ? "Vite has moved tabraft away from its worker. Add the plugin of tabraft/vite, or set optimizeDeps.exclude to ['tabraft']."
  : 'The file worker.js of tabraft must be beside the script that holds the library, or the ' +
    'option "worker" must say where it is. Some bundlers need a line of configuration for that: docs/frameworks.md of the ' +
    'package shows it for each. A Content-Security-Policy must allow it, too (worker-src).';

export function startWorker(source: WorkerSource | null): NodeWorker {
  try {
    return watchWorker(source === null ? ownWorker() : workerFrom(source), ADVICE);
  } catch (error) {
    throw new Error(`The node’s worker has failed: ${messageOf(error)}. ${ADVICE}`, { cause: error });
  }
}

function workerFrom(source: WorkerSource): Worker {
  return typeof source === 'function' ? source() : new Worker(source, OPTIONS);
}

function ownWorker(): Worker {
  try {
    // Bundlers find the file only in this very form. scripts/build-package.mjs puts the name of the built file there.
    return new Worker(new URL('../../node/worker.ts', import.meta.url), { type: 'module', name: 'tabraft' });
  } catch (error) {
    if (!(error instanceof DOMException && error.name === 'SecurityError')) throw error;
    return workerOfAnotherOrigin(import.meta.url);
  }
}

/** Browsers start no worker from another server. A worker of the page's own may import one. */
function workerOfAnotherOrigin(library: string): Worker {
  importing ??= URL.createObjectURL(
    new Blob([`import ${JSON.stringify(new URL('worker.js', library).href)};`], { type: 'text/javascript' }),
  );
  return new Worker(importing, OPTIONS);
}

/** Lasts as long as the page, since each restart of a node needs it. */
let importing: string | null = null;
