/** How many tasks share one turn of Node's event loop. */
const TASKS_IN_A_TURN = 32;

/**
 * Returns a faster `setImmediate` for long chains of tasks. An immediate that another one schedules waits for the next
 * turn of the event loop, so this schedules several in advance. Node still runs all microtasks between two of them.
 */
export function batchedImmediates(): (callback: () => void) => void {
  const waiting: (() => void)[] = [];
  let scheduled = 0;
  const runNext = (): void => {
    scheduled -= 1;
    waiting.shift()?.();
  };
  return (callback) => {
    waiting.push(callback);
    if (scheduled >= waiting.length) return;
    scheduled += TASKS_IN_A_TURN;
    for (let count = 0; count < TASKS_IN_A_TURN; count += 1) setImmediate(runNext);
  };
}
