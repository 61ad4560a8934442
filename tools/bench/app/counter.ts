import { withActions } from '../../../src/rooms/library/actions/index.ts';
import type { Cluster } from '../../../src/rooms/library/index.ts';

const KEY = 'bench/count';

export type Counter = ReturnType<typeof openCounter>;

/** One key, and two ways to add 1 to it. */
export function openCounter(cluster: Cluster) {
  const actions = withActions(cluster, {
    version: 1,
    actions: {
      async increment(tx) {
        tx.put(KEY, next((await tx.get(KEY))?.value));
      },
    },
  });
  return {
    action: () => actions.run('increment'),
    update: () => cluster.update(KEY, next),
    read: async () => Number((await cluster.get(KEY))?.value ?? 0),
  };
}

function next(count = '0'): string {
  return String(Number(count) + 1);
}
