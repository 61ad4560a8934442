// Logs that the first member keeps. It is correct, but answers only while that member does. See docs/workloads.md.

export const workload = 'log';

const PAGE_SIZE = 10;
const TIMEOUT_MS = 5000;

/** @type {import('tabraft/lab').AlgorithmModule<'log'>} */
export default function start(node) {
  const broker = node.members[0];
  /** A value's index is its offset. @type {(key: string) => { id: string, value: string }[]} */
  const stored = (key) => node.storage.get(key) ?? [];

  node.on('append', async ({ id, key, value }) => {
    const entries = stored(key);
    // The network may deliver a request twice.
    if (!entries.some((entry) => entry.id === id)) entries.push({ id, value });
    await node.storage.set(key, entries);
    return entries.findIndex((entry) => entry.id === id);
  });

  node.on('poll', async ({ key, from }) => {
    const entries = stored(key);
    // `storage.get` also returns entries that a crash could still undo, so wait until they are durable.
    await node.storage.set(key, entries);
    return entries.slice(from, from + PAGE_SIZE).map(({ value }, at) => [from + at, value]);
  });

  return {
    append: (key, value) => node.call(broker, 'append', { id: crypto.randomUUID(), key, value }, TIMEOUT_MS),
    poll: (key, from) => node.call(broker, 'poll', { key, from }, TIMEOUT_MS),
    state: () => ({ role: node.id === broker ? 'broker' : 'client' }),
  };
}
