// A counter in which each node announces the sum of its own deltas. See docs/workloads.md.

export const workload = 'counter';

/** A sum can fall, so only its version tells which is newer. @typedef {{ version: number, sum: number }} Share */

const ANNOUNCE_MS = 200;

/** @type {import('tabraft/lab').AlgorithmModule<'counter'>} */
export default function start(node) {
  /** @type {() => Share} */
  const stored = () => node.storage.get('share') ?? { version: 0, sum: 0 };
  /** Each node's newest durable share. After a crash, the others announce theirs again. */
  const shares = new Map([[node.id, stored()]]);

  /** @type {(share: Share, owner: string) => void} */
  function merge(share, owner) {
    if (share.version > (shares.get(owner)?.version ?? 0)) shares.set(owner, share);
  }
  node.on('share', merge);

  async function announce() {
    for (;;) {
      for (const to of node.members) if (to !== node.id) node.send(to, 'share', shares.get(node.id));
      await node.sleep(ANNOUNCE_MS);
    }
  }
  void announce();

  const read = () => [...shares.values()].reduce((total, { sum }) => total + sum, 0);
  return {
    async add(delta) {
      const { version, sum } = stored();
      const share = { version: version + 1, sum: sum + delta };
      // If others saw the share before it was durable, a crash could give its version to a different sum.
      await node.storage.set('share', share);
      merge(share, node.id);
    },
    read,
    state: () => ({ total: read(), own: stored().sum }),
  };
}
