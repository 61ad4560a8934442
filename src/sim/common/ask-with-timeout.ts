import type { Scheduler } from './scheduler.ts';

/**
 * Sends a request to a node that may die before it responds. Calls `done` once: with the node's response, or with
 * `unknown` after `timeoutMs`.
 */
export function askWithTimeout<R>(
  scheduler: Scheduler,
  timeoutMs: number,
  ask: (done: (result: R | typeof NO_RESPONSE) => void) => void,
  done: (result: R | typeof NO_RESPONSE) => void,
): void {
  let isDone = false;
  const finish = (result: R | typeof NO_RESPONSE): void => {
    if (isDone) return;
    isDone = true;
    done(result);
  };
  scheduler.at(scheduler.now + timeoutMs, () => finish(NO_RESPONSE));
  ask(finish);
}

const NO_RESPONSE = { outcome: 'unknown', code: 'timed-out', reason: 'The node does not answer.' } as const;
