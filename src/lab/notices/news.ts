import type { PageView } from '../model/view.ts';

/**
 * The rule for messages about something that has happened: good news disappears after `NEWS_MS`, and no message is shown
 * in another cluster than its own. Messages about a state need no rule, because they are derived from the view.
 */
export const NEWS_MS = 8000;

/** Identifies the cluster that the page shows. A simulation's `clusterId` would also change with every rewind. */
export function clusterOf({ status, simulated }: PageView): string {
  return simulated === undefined ? status.clusterId : JSON.stringify(simulated.setup);
}
