// A multi-writer quorum register (Attiya, Bar-Noy and Dolev). See docs/own-algorithm.md.

/** @typedef {{ value: string | null, n: number, by: string }} Item */

/** @type {import('tabraft/lab').AlgorithmModule} */
export default function start(node) {
  /** @type {(key: string) => Item} */
  const held = (key) => node.storage.get(key) ?? { value: null, n: 0, by: '' };
  /** @type {(a: Item, b: Item) => Item} */
  const newer = (a, b) => (b.n > a.n || (b.n === a.n && b.by > a.by) ? b : a);
  node.on('query', held);
  node.on('store', ([key, item]) => node.storage.set(key, newer(held(key), item)));

  /** @type {(type: string, body: unknown) => Promise<Item[]>} */
  const majority = (type, body) =>
    new Promise((resolve) => {
      /** @type {Item[]} */
      const answers = [];
      // No call is repeated, so each waits long enough for a busy member.
      for (const to of node.members)
        node.call(to, type, body, 5000).then(
          (answer) => answers.push(answer) > node.members.length / 2 && resolve(answers),
          () => {},
        );
    });
  /** @type {(key: string) => Promise<Item>} */
  const latest = async (key) => (await majority('query', key)).reduce(newer);

  return {
    async get(key) {
      const item = await latest(key);
      await majority('store', [key, item]);
      return item.value;
    },
    async put(key, value) {
      const { n } = await latest(key);
      await majority('store', [key, { value, n: n + 1, by: crypto.randomUUID() }]);
    },
  };
}
