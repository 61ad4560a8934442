import type { ActionScope } from '../../src/rooms/library/actions/index.ts';

/** The options of `withActions` for a cluster of texts. `add` returns the key's new count. */
export const COUNTER = {
  version: 1,
  actions: {
    async add(tx: ActionScope<string>, key: string) {
      const count = Number((await tx.get(key))?.value ?? 0) + 1;
      tx.put(key, String(count));
      return count;
    },
  },
};
