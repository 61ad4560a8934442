/** What happened to a worker, and what a person can do about it. */
export interface WorkerFailure {
  readonly reason: string;
  readonly advice: string;
}

export interface NodeWorker {
  readonly worker: Worker;
  /** Resolves once the worker has failed. */
  readonly failure: Promise<WorkerFailure>;
}

export const RELOAD = 'Reload the page.';

/** `whenMissing`: the advice if the script cannot be loaded. The browser itself says nothing of the reason. */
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
