import type { MemberContext } from '../context.ts';

/**
 * Warns if a promise is rejected without a handler while a batch runs. That is the only trace of a check that an action
 * did not await, if the check has thrown before the action returned. `actions` are the names in the batch so far.
 *
 * Returns a function to call after the batch. Node has no such event, because it reports the rejection as an error.
 */
export function watchStrayErrors({ seam }: MemberContext, actions: ReadonlySet<string>): () => void {
  const page: Partial<EventTarget> = globalThis;
  if (page.addEventListener === undefined) return () => undefined;
  function warn(): void {
    for (const action of actions)
      seam.warnOnce(
        `A promise was rejected without a handler while the action "${action}" ran. If the action started it, ` +
          'an `await` is missing. Such an error cannot stop a commit.',
      );
  }
  page.addEventListener('unhandledrejection', warn);
  // The browser queues the event when the rejection's task ends, so it may come after the batch's last task.
  return () => void seam.clock.after(0, () => page.removeEventListener?.('unhandledrejection', warn));
}
