/** The smallest app: it opens the room of its link, or founds one, and writes. */

import { openCluster } from '../../src/cluster/index.ts';

export interface FirstWrite {
  /** The time from the arrival of the page's HTML. */
  readonly elapsedMs: number;
  readonly invitation: string;
}

declare global {
  interface Window {
    firstWrite: Promise<FirstWrite>;
    paths(): Promise<(string | null)[]>;
  }
}

const opening = openCluster({ app: 'newcomer', signaling: '/signaling', invitation: location.hash });

window.firstWrite = opening.then(async (cluster) => {
  await cluster.put('greeting', 'hello', { timeoutMs: 30_000 });
  const [html] = performance.getEntriesByType('navigation') as PerformanceNavigationTiming[];
  return { elapsedMs: performance.now() - (html?.responseEnd ?? 0), invitation: cluster.invitation };
});
window.paths = async () => (await (await opening).diagnose()).links.map(({ path }) => path);
