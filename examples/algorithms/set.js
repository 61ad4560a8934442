// A grow-only set, spread by gossip. See docs/workloads.md.

export const workload = 'set';

/** Whether the members at the positions i < j are neighbors. @type {Record<string, (i: number, j: number) => boolean>} */
const TOPOLOGIES = {
  line: (i, j) => j === i + 1,
  grid: (i, j) => j === i + 5 || (j === i + 1 && j % 5 !== 0),
  tree: (i, j) => i === Math.floor((j - 1) / 4),
  star: (i) => i === 0,
  full: () => true,
};

// Change these, and compare the reports of:
//   tabraft sim --algorithm set.js --nodes 25 --no-faults --latency 100ms
const areNeighbors = TOPOLOGIES.tree;
const GOSSIP_MS = 100;

/** @type {import('tabraft/lab').AlgorithmModule<'set'>} */
export default function start(node) {
  const me = node.members.indexOf(node.id);
  const neighbors = node.members.filter(
    (_, at) => at !== me && areNeighbors(Math.min(me, at), Math.max(me, at)),
  );

  /** @type {Set<string>} */
  const elements = new Set(node.storage.get('elements'));
  /** The elements that each neighbor has not confirmed. After a crash, that may be all of them. */
  const unsent = new Map(neighbors.map((neighbor) => [neighbor, new Set(elements)]));

  /** Resolves once the elements are durable. @type {(received: string[], from: string) => Promise<void>} */
  function keep(received, from) {
    for (const element of received) {
      if (!elements.has(element)) for (const queue of unsent.values()) queue.add(element);
      elements.add(element);
      unsent.get(from)?.delete(element);
    }
    return node.storage.set('elements', [...elements]);
  }
  node.on('gossip', keep);

  /** @type {(neighbor: string, queue: Set<string>) => Promise<void>} */
  async function gossip(neighbor, queue) {
    for (;;) {
      await node.sleep(GOSSIP_MS);
      const batch = [...queue];
      if (batch.length === 0) continue;
      try {
        await node.call(neighbor, 'gossip', batch, 2000);
        for (const element of batch) queue.delete(element);
      } catch {
        // The batch stays in the queue for the next round.
      }
    }
  }
  for (const [neighbor, queue] of unsent) void gossip(neighbor, queue);

  return {
    add: (element) => keep([element], node.id),
    read: () => [...elements],
    state: () => ({ elements: elements.size, neighbors }),
  };
}
