import { Activity, createElement as h, StrictMode, useEffect, useState, type ReactNode } from 'react';
import { flushSync } from 'react-dom';
import { createRoot, type Root } from 'react-dom/client';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { ClusterProvider, useCluster, usePresence } from '../../src/rooms/library/bindings/react.ts';
import { acquire, openMember } from '../../src/rooms/library/bindings/react/shared-openings.ts';
import { createCluster, openCluster, type Cluster } from '../../src/rooms/library/index.ts';

// `tabraft/react` from its sources. `tests/e2e/examples/frameworks.full.e2e.ts` tests the package with each version of React.

let root: Root;
let container: HTMLElement;
let app: string;
/** The cluster of each run of the room's effect, and whether it was closed then. */
let visits: { readonly cluster: Cluster<unknown>; readonly wasClosed: boolean }[];

beforeEach(() => {
  container = document.createElement('div');
  root = createRoot(container);
  app = crypto.randomUUID();
  visits = [];
});

afterEach(async () => {
  root.unmount();
  await Promise.all(visits.map(({ cluster }) => cluster.close()));
});

function Room(): ReactNode {
  const cluster = useCluster<unknown>();
  const [instance] = useState(() => crypto.randomUUID());
  const { entries } = usePresence('people', 'Ada');
  useEffect(() => void visits.push({ cluster, wasClosed: cluster.status.phase === 'closed' }), [cluster]);
  return h('p', { id: instance }, `${entries.length} here`);
}

function show(mode: 'visible' | 'hidden', name = app): void {
  const provider = h(
    ClusterProvider,
    { options: { app: name, codec: 'json' }, fallback: 'opening' },
    h(Room),
  );
  flushSync(() => root.render(h(StrictMode, null, h(Activity, { mode, children: provider }))));
}

/** Shows the room, and returns its cluster once this tab is present. */
async function visit(): Promise<Cluster<unknown>> {
  const { length } = visits;
  show('visible');
  await expect.poll(() => visits.length > length && container.textContent).toBe('1 here');
  return visits.at(-1)?.cluster ?? expect.unreachable();
}

/** Resolves once an opening that is released now has closed. */
async function afterLinger(): Promise<void> {
  const [opened, release] = acquire(
    (...given) => openMember({ createCluster, openCluster }, ...given),
    { app: crypto.randomUUID() },
    false,
  );
  const cluster = await opened;
  release();
  await expect.poll(() => cluster.status.phase).toBe('closed');
}

test('a provider in a hidden Activity keeps its cluster and its children, until it unmounts', async () => {
  const cluster = await visit();
  const instance = container.querySelector('p')?.id;
  show('hidden');
  await afterLinger();
  expect(await cluster.entries({ prefix: 'people/' })).toEqual([]);
  expect(await visit()).toBe(cluster);
  expect(container.querySelector('p')?.id).toBe(instance);

  show('hidden');
  root.render(null);
  await expect.poll(() => cluster.status.phase).toBe('closed');
});

test.each(['before', 'after'])(
  'a provider reopens a cluster that the app closed %s hiding the provider',
  async (when) => {
    const cluster = await visit();
    if (when === 'before') await cluster.close();
    show('hidden');
    await cluster.close();
    expect(await visit()).not.toBe(cluster);
    expect(visits.filter(({ wasClosed }) => wasClosed)).toEqual([]);
  },
);

test('a provider whose options change back does not reuse the earlier cluster', async () => {
  const cluster = await visit();
  show('hidden', `${app} 2`);
  await expect.poll(() => cluster.status.phase).toBe('closed');
  expect(await visit()).not.toBe(cluster);
  expect(visits.filter(({ wasClosed }) => wasClosed)).toEqual([]);
});

test('usePresence holds a presence only while its component is shown', async () => {
  const cluster = await visit();
  const people = cluster.presence('people');
  people.close();
  await people.set('Bob');
  show('hidden');
  await expect(people.set('Bob')).rejects.toThrow('closed');
});
