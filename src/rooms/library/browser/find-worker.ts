import { messageOf } from '../../../core/common/error-text.ts';
import { isForeign, loaderOf } from './foreign-worker.ts';
import { isLoadFailure, watchWorker } from '../../../tab/browser/node-worker.ts';
import { adviceFor, isUntrustedUrl } from './worker-advice.ts';
import type { NodeWorker } from '../../../tab/supervisor/platform.ts';
import { RELOAD, type StopAdvice } from '../../../tab/supervisor/stop-advice.ts';

/** The URL of the worker script, or a function that starts the worker. */
export type WorkerSource = string | URL | (() => Worker);

const OPTIONS = { type: 'module', name: 'tabraft' } as const;

/** The classic script that contains the library, if any. `currentScript` is set only while the script first runs. */
const CLASSIC_SCRIPT = typeof document === 'undefined' ? null : document.currentScript;

/**
 * Returns a function that starts a node's worker. A deploy may remove the worker's file while the page is open, so this
 * keeps a copy of the script, which a running worker sends to the page. If the file fails to load, the next attempt
 * uses that copy. Further failures alternate between the file and the copy.
 */
export function workerStarter(source: WorkerSource | null): () => NodeWorker {
  let script: Blob | null = null;
  let usesCopy = false;
  let hasLoaded = false;
  let file: URL | null = null;
  const advice = (error?: unknown): StopAdvice =>
    hasLoaded ? RELOAD : { code: 'follow-message', text: adviceFor(file, error) };
  const locate = ([address, options]: ConstructorParameters<typeof Worker>): unknown[] => {
    file = new URL(address, document.baseURI);
    return [isForeign(file) ? loaderOf(file, options?.type) : address, options];
  };
  return () => {
    const copy = usesCopy ? script : null;
    try {
      const worker =
        copy !== null ? workerOf(copy) : withArguments('Worker', locate, () => workerFrom(source));
      const onMessage = ({ data }: MessageEvent<{ readonly script?: Blob }>): void => {
        script ??= data.script ?? null;
        hasLoaded = true;
      };
      worker.addEventListener('message', onMessage);
      worker.addEventListener('error', ({ message }) => {
        if (isLoadFailure(message) || copy !== null) usesCopy = copy === null;
      });
      return watchWorker(worker, advice());
    } catch (error) {
      usesCopy = false;
      const reason = messageOf(error).replace(/\.$/, '');
      throw new Error(`The node’s worker has failed: ${reason}. ${advice(error).text}`, { cause: error });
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

function workerFrom(source: WorkerSource | null): Worker {
  if (source !== null) return typeof source === 'function' ? source() : new Worker(source, OPTIONS);
  try {
    return bundledWorker();
  } catch (error) {
    if (!(error instanceof TypeError) || isUntrustedUrl(error)) throw error;
    // Retry with the script's own URL as the base, because bundlers leave `import.meta.url` undefined in classic
    // scripts.
    const base = CLASSIC_SCRIPT !== null && 'src' in CLASSIC_SCRIPT ? CLASSIC_SCRIPT.src : '';
    if (base === '') throw new Error(`its file cannot be located (${error.message})`, { cause: error });
    return withArguments('URL', ([path]) => [path, base], bundledWorker);
  }
}

function bundledWorker(): Worker {
  // Keep this expression exactly as written, or bundlers will not detect the worker. scripts/package/build-library.mjs
  // replaces the path with the built file's name.
  return new Worker(new URL('../worker/worker.ts', import.meta.url), { type: 'module', name: 'tabraft' });
}

/**
 * Intercepts the arguments of a global constructor while `start` runs. This is the only way to access the worker's URL,
 * because bundlers insert it directly into `new Worker(new URL(...))`.
 *
 * That expression fails across origins, and a page with frozen globals needs a same-origin worker. A second `new URL`
 * would make bundlers emit an incomplete copy. Inlining the worker would double the page's script, and require
 * `worker-src blob:` in every app.
 */
function withArguments<N extends 'Worker' | 'URL'>(
  name: N,
  change: (given: ConstructorParameters<(typeof globalThis)[N]>) => unknown[],
  start: () => Worker,
): Worker {
  const original = globalThis[name];
  const changing = new Proxy(original, {
    construct: (target, given, subclass) =>
      Reflect.construct(target, change(given as Parameters<typeof change>[0]), subclass) as object,
  });
  // Unlike an assignment, this does not throw in a page that has frozen its globals.
  Reflect.set(globalThis, name, changing);
  try {
    return start();
  } finally {
    Reflect.set(globalThis, name, original);
  }
}
