import { RELOAD, type NodeWorker, type WorkerFailure } from '../supervisor/platform.ts';

/** `whenMissing`: the advice if the script cannot be loaded. The browser itself gives no reason. */
export function watchWorker(worker: Worker, whenMissing = RELOAD): NodeWorker {
  const failure = new Promise<WorkerFailure>((resolve) => {
    worker.addEventListener('error', ({ message }) =>
      resolve(
        message
          ? { reason: `${message}.`, advice: RELOAD }
          : { reason: 'it could not be loaded.', advice: whenMissing },
      ),
    );
  });
  return { worker, failure };
}
