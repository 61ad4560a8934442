// Unique IDs without any messages. See docs/workloads.md.

export const workload = 'ids';

/** @type {import('tabraft/lab').AlgorithmModule<'ids'>} */
export default async function start(node) {
  // A crash resets the count, so each start takes a new number. That number must be durable before it is used.
  const starts = (node.storage.get('starts') ?? 0) + 1;
  await node.storage.set('starts', starts);
  let count = 0;

  return {
    generate() {
      count += 1;
      return `${node.id}-${starts}-${count}`;
    },
    state: () => ({ starts, count }),
  };
}
