// Transactions that the first member runs one at a time. It is correct, but answers only while that member does.
// See docs/workloads.md.

export const workload = 'transactions';

/** @typedef {{ id: string, steps: import('tabraft/lab').TransactionStep[] }} Request */

const TIMEOUT_MS = 5000;

/** @type {import('tabraft/lab').AlgorithmModule<'transactions'>} */
export default function start(node) {
  const primary = node.members[0];
  /** @type {Map<string, string[]>} */
  const lists = new Map();
  /** The results by request ID, because the network may deliver a request twice. */
  const results = new Map();

  /** @type {(step: Request['steps'][number]) => string[] | null} */
  function run(step) {
    const list = lists.get(step[1]) ?? [];
    if (step[0] === 'read') return list;
    lists.set(step[1], [...list, step[2]]);
    return null;
  }

  /** @type {(request: Request) => void} */
  function apply({ id, steps }) {
    if (!results.has(id)) results.set(id, steps.map(run));
  }

  // The journal has one record per request, so a crash keeps a whole transaction or none of it.
  let records = 0;
  for (; node.storage.get(`journal/${records}`) !== null; records += 1)
    apply(node.storage.get(`journal/${records}`));

  node.on('transact', async (request) => {
    apply(request);
    records += 1;
    // Records become durable in order, so this also waits for every append that the transaction has read.
    await node.storage.set(`journal/${records - 1}`, request);
    return results.get(request.id);
  });

  return {
    transact: (steps) => node.call(primary, 'transact', { id: crypto.randomUUID(), steps }, TIMEOUT_MS),
    state: () => ({ role: node.id === primary ? 'primary' : 'client', records }),
  };
}
