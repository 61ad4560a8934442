// @vitest-environment jsdom
import { Activity, createElement as h, useState } from 'react';
import { expect, test } from 'vitest';
import {
  createHooks,
  useCluster,
  type BoundProviderProps,
} from '../../../../src/rooms/library/bindings/react.ts';
import { createNetwork, createScreen, probe } from './support.ts';

const options = { app: 'a' };

function setUp() {
  const network = createNetwork();
  const tab = network.openTab();
  tab.makeCurrent();
  const invitations: string[] = [];
  const { Probe, results, last } = probe(() => {
    const cluster = useCluster<string>();
    return useState({ cluster })[0];
  });
  const screen = createScreen();
  let { ClusterProvider } = createHooks({ options });
  return {
    tab,
    invitations,
    /** The state of the child. It is another object after each mount. */
    child: last,
    /** Hot reload evaluates the module again, and React mounts the new provider. */
    reload: () => void ({ ClusterProvider } = createHooks({ options })),
    rooms: async () => (await tab.listClusters(options)).map(({ invitation }) => invitation).sort(),
    /** Renders, and waits for longer than an unused opening stays open. */
    show: async (props: BoundProviderProps, mode: 'visible' | 'hidden' = 'visible') => {
      const onCreate = (invitation: string) => invitations.push(invitation);
      screen(h(Activity, { mode, children: h(ClusterProvider, { ...props, onCreate }, h(Probe)) }));
      for (let step = 0; step < 3; step += 1) {
        await network.sleep(1000);
        await new Promise(setImmediate); // React renders in a task of its own.
      }
      expect(results.length).toBeGreaterThan(0);
    },
  };
}

test('a provider creates one cluster under StrictMode, Activity and hot reload', async () => {
  const { tab, show, reload, rooms, invitations, child } = setUp();
  const own = await tab.openCluster(options);
  await show({ create: true, options: { invitation: own.invitation } });
  const { cluster } = child();
  await show({ create: true }, 'hidden');
  await show({ create: true });
  expect(invitations).toEqual([cluster.invitation]);
  reload();
  await show({ create: true });
  expect(child().cluster).toBe(cluster);
  expect(cluster.status.phase).toBe('ready');
  expect(await rooms()).toEqual([own.invitation, cluster.invitation].sort());
});

test('children keep their state when the app passes the invitation, and creating again makes a new cluster', async () => {
  const { show, rooms, invitations, child } = setUp();
  await show({ create: true });
  const first = child();
  await show({ options: { invitation: `#/room${first.cluster.invitation}` } });
  expect(child()).toBe(first);
  expect(first.cluster.status.phase).toBe('ready');
  await show({ create: true });
  expect(invitations).toEqual([first.cluster.invitation, child().cluster.invitation]);
  expect(first.cluster.status.phase).toBe('closed');
  expect(await rooms()).toHaveLength(2);
});

test('a provider creates a cluster from a backup, and opens it later with the same options', async () => {
  const { tab, show, child } = setUp();
  const source = await tab.openCluster(options);
  await source.put('key', 'value');
  const from = await source.export();
  await show({ create: true, options: { from } });
  const { invitation } = child().cluster;
  await show({ options: { from, app: 'other' } });
  await show({ options: { from, invitation } });
  expect(invitation).not.toBe(source.invitation);
  expect(await child().cluster.get('key')).toMatchObject({ value: 'value' });
});

test.each<BoundProviderProps>([{ create: true }, { options: { create: true } }])(
  'a provider with the option create: false shows its error until it gets %j',
  async (creating) => {
    const network = createNetwork();
    const tab = network.openTab();
    tab.makeCurrent();
    const { ClusterProvider } = createHooks({ options: { ...options, create: false } });
    const { Probe, last } = probe(() => useCluster<string>());
    const screen = createScreen();
    const errors: Error[] = [];
    const roomsWith = async (props: BoundProviderProps) => {
      screen(h(ClusterProvider, { ...props, errorFallback: (error) => errors.push(error) }, h(Probe)));
      for (let step = 0; step < 3; step += 1) {
        await network.sleep(1000);
        await new Promise(setImmediate);
      }
      return tab.listClusters(options);
    };
    expect(await roomsWith({})).toEqual([]);
    expect(errors.at(-1)).toMatchObject({ code: 'bad-invitation' });
    expect(await roomsWith(creating)).toMatchObject([{ roomId: last().roomId }]);
  },
);
