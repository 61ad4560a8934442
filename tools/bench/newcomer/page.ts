/** The smallest app: it opens the room of its link, or founds one, and writes. */

import { openCluster } from '../../../src/library/index.ts';

export interface FirstWrite {
  /** The time from the arrival of the page's HTML. */
  readonly elapsedMs: number;
  /** The part of that time until this script ran. */
  readonly loadMs: number;
  readonly invitation: string;
}

declare global {
  interface Window {
    firstWrite: Promise<FirstWrite>;
    paths(): Promise<(string | null)[]>;
  }
}

const scriptRanAt = performance.now();
const opening = openCluster({ app: 'newcomer', signaling: '/signaling', invitation: location.hash });

window.firstWrite = opening.then(async (cluster) => {
  await cluster.put('greeting', 'hello', { timeoutMs: 30_000 });
  const [html] = performance.getEntriesByType('navigation') as PerformanceNavigationTiming[];
  const htmlAt = html?.responseEnd ?? 0;
  return {
    elapsedMs: performance.now() - htmlAt,
    loadMs: scriptRanAt - htmlAt,
    invitation: cluster.invitation,
  };
});
window.paths = async () => (await (await opening).diagnose()).links.map(({ path }) => path);
