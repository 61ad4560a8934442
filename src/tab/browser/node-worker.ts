import type { NodeWorker, WorkerFailure } from '../supervisor/platform.ts';
import { RELOAD } from '../supervisor/stop-advice.ts';

/**
 * Whether a worker's `error` message means that a script failed to load. The message is empty if the worker's own
 * script is missing, and mentions NetworkError if `importScripts` failed.
 */
export function isLoadFailure(message: string | undefined): boolean {
  return !message || message.includes('NetworkError');
}

/**
 * Watches a worker for errors. `whenMissing` is the advice shown if its script fails to load, because the browser gives
 * no reason.
 */
export function watchWorker(worker: Worker, whenMissing = RELOAD): NodeWorker {
  const failure = new Promise<WorkerFailure>((resolve) => {
    worker.addEventListener('error', ({ message }) =>
      resolve(
        isLoadFailure(message)
          ? { reason: 'it could not be loaded.', advice: whenMissing }
          : { reason: `${message}.`, advice: RELOAD },
      ),
    );
  });
  return { worker, failure };
}
