import type { Methods, Operation, Workload } from './workload.ts';

export const IDS_METHODS: Methods = {
  generate: {
    parameters: {},
    example: [],
    result: {
      shape: 'a string or a finite number',
      accepts: (id) => typeof id === 'string' || Number.isFinite(id),
    },
  },
};

/** `generate` never returns the same ID twice. */
export const ids: Workload = {
  isAvailable: true,
  generator: () => () => ({ f: 'generate', args: [] }),
  readFinally: () => Promise.resolve(null),

  check(history) {
    const owners = new Map<unknown, Operation>();
    for (const operation of history) {
      if (operation.outcome !== 'ok') continue;
      const owner = owners.get(operation.result);
      if (owner !== undefined) {
        const text = `The ID ${JSON.stringify(operation.result)} was returned twice.`;
        return { property: 'uniqueness', text, operations: [owner, operation] };
      }
      owners.set(operation.result, operation);
    }
    return null;
  },
};
