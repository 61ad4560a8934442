/**
 * Passes items to `step` in batches, one batch at a time. A batch holds the items that came before its step began, and
 * the promise of each item settles with that step.
 */
export function batched<T>(step: (items: readonly T[]) => Promise<void>): (item: T) => Promise<void> {
  let waiting: T[] = [];
  let last: Promise<void> = Promise.resolve();
  const run = (): Promise<void> => {
    const items = waiting;
    waiting = [];
    return step(items);
  };
  return (item) => {
    if (waiting.push(item) === 1) last = last.then(run, run);
    return last;
  };
}
