// @vitest-environment jsdom
import { createElement as h } from 'react';
import { expect, test, vi } from 'vitest';
import { withActions } from '../../../../src/rooms/library/actions/index.ts';
import {
  ClusterProvider,
  createHooks,
  useClient,
} from '../../../../src/rooms/library/bindings/guest-react.ts';
import * as forMembers from '../../../../src/rooms/library/bindings/react.ts';
import { openGuest, takeLink } from '../../../../src/rooms/library/guest.ts';
import * as library from '../../../../src/rooms/library/index.ts';
import { testHook } from '../../../../src/rooms/library/open/test-hook.ts';
import { FORBIDDEN } from '../../../support/sim-guests.ts';
import { frameOf } from '../../../support/view-frames.ts';
import { createNetwork, createScreen, probe } from './support.ts';

const options = { app: 'a', signaling: '/signaling', codec: 'json' } as const;
const RIGHTS = { read: ['price'], actions: ['bid'], channels: ['cheers'], presence: ['people'] };

/** A host with the app's actions, and an empty tab in another browser, which is current. */
async function setUp() {
  const network = createNetwork();
  const members = vi.fn(() => library);
  const hooks = createHooks({
    options,
    members,
    actions: (client) =>
      withActions(client, {
        version: 1,
        actions: { bid: (tx, price: number) => tx.put('price', price), close: (tx) => tx.delete('price') },
      }),
  });
  const [{ cluster: host }] = await network.openTabs(1, options);
  createScreen()(h(hooks.ClusterProvider, { cluster: host }));
  const link = await host.invite(RIGHTS);
  network.openTab().makeCurrent();
  /** React renders a change of state in a task of its own. */
  const settle = async () => {
    for (let step = 0; step < 4; step += 1) {
      await network.sleep(1000);
      await new Promise(setImmediate);
    }
  };
  return { hooks, members, host, link, settle, show: createScreen() };
}

test('a provider opens a guest or member depending on the link, and loads the library only for a member', async () => {
  const { hooks, members, host, link, settle, show } = await setUp();
  const { Probe, last } = probe(() => hooks.useClient());
  const open = async (invitation: string) => {
    show(h(hooks.ClusterProvider, { options: { invitation } }, h(Probe)));
    await settle();
    return last();
  };
  const guest = await open(link);
  expect(guest.status).toMatchObject({ phase: 'ready', invitation: RIGHTS });
  expect(await open(`#/lots${link}`)).toBe(guest);
  const second = await open(await host.invite({ label: 'Second' }));
  expect([guest.status.phase, second.status]).toMatchObject(['closed', { invitation: { label: 'Second' } }]);
  expect(members).not.toHaveBeenCalled();
  expect(await open(host.invitation)).toMatchObject({ invitation: host.invitation });
});

test('a guest link takes priority on first use, and after that a stored room’s id does', async () => {
  const { hooks, host, link, settle, show } = await setUp();
  const own = await library.createCluster(options);
  const platform = testHook()?.simulated?.platform;
  vi.stubGlobal('sessionStorage', platform?.tabStorage);
  vi.stubGlobal('localStorage', platform?.browserStorage);
  location.hash = link;
  const { Probe, last } = probe(() => hooks.useClient());
  const open = async (roomId: string | null, app = 'a') => {
    show(h(hooks.ClusterProvider, { options: { app, invitation: takeLink(), roomId } }, h(Probe)));
    await settle();
    return last();
  };
  const guest = { status: { phase: 'ready', invitation: RIGHTS } };
  expect(await open(own.roomId)).toMatchObject(guest);
  expect(await open(host.roomId)).toMatchObject(guest);
  expect(await open(own.roomId)).toMatchObject({ roomId: own.roomId });
  expect(await open(null, 'other')).toMatchObject({ status: { role: 'leader' } });
  expect(await open(null)).toMatchObject(guest);
});

test.each(['guest', 'member'])('an anchor or route change keeps a %s in its room', async (kind) => {
  const { hooks, host, link, settle, show } = await setUp();
  const { Probe, results } = probe(() => hooks.useClient());
  const own = kind === 'guest' ? link : host.invitation;
  for (const invitation of [own, '#faq', '', '#/shop?page=2&c=shoes', `#/${own.slice(1)}`]) {
    show(h(hooks.ClusterProvider, { options: { invitation } }, h(Probe)));
    await settle();
  }
  expect(results).toMatchObject([{ status: { phase: 'ready' } }]);
});

test.each([
  ['that starts with #/', (link: string) => `#/${link.slice(1)}`],
  ['that starts with #!/', (link: string) => `#!/${link.slice(1)}`],
  ['in percent-encoding', (link: string) => `#${encodeURIComponent(link.slice(1))}`],
])('a provider without a link opens a room of its own, and then follows a link %s', async (_, changed) => {
  const { hooks, host, settle, show } = await setUp();
  const { Probe, last } = probe(() => hooks.useClient());
  const open = async (invitation: string) => {
    show(h(hooks.ClusterProvider, { options: { invitation } }, h(Probe)));
    await settle();
    return last();
  };
  const own = await open('');
  expect(own).toMatchObject({ invitation: expect.stringMatching(/^#c=/) as string });
  expect(own).not.toMatchObject({ invitation: host.invitation });
  expect(await open(changed(host.invitation))).toMatchObject({ invitation: host.invitation });
});

test('the entry hooks follow a changing range', async () => {
  const { hooks, host, link, settle, show } = await setUp();
  for (const price of [1, 2, 3]) await host.put(`price/${price}`, price);
  let range = { prefix: 'price/', limit: 2, reverse: true };
  const { Probe, last } = probe(() => [hooks.useEntries(range), hooks.usePredictedEntries(range)]);
  const render = async () => {
    show(h(hooks.ClusterProvider, { options: { invitation: link } }, h(Probe)));
    await settle();
    return last().map(({ entries }) => JSON.stringify(entries.map(({ value }) => value)));
  };
  expect(await render()).toEqual(['[3,2]', '[3,2]']);
  range = { ...range, limit: 1, reverse: false };
  expect(await render()).toEqual(['[1]', '[1]']);
});

test.each(['member', 'guest'])(
  'a %s’s entry hooks keep their rows while the limit grows, but not for another list',
  async (role) => {
    const { hooks, host, link, settle, show } = await setUp();
    for (const price of [1, 2, 3]) await host.put(`price/${price}`, price);
    let range = { prefix: 'price/', limit: 1, from: '', to: 'price/4' };
    const { Probe, results, last } = probe(() => [hooks.useEntries(range), hooks.usePredictedEntries(range)]);
    const invitation = role === 'guest' ? link : host.invitation;
    const render = () => show(h(hooks.ClusterProvider, { options: { invitation } }, h(Probe)));
    render();
    await settle();
    const firstRows = last().map(({ entries }) => entries[0]);
    results.length = 0;
    for (const limit of [2, 3]) {
      range = { ...range, limit };
      render();
    }
    expect(new Set(results.flat().map(frameOf))).toEqual(new Set(['stale 1']));
    await settle();
    expect(last().map(frameOf)).toEqual(['loaded 1 2 3', 'loaded 1 2 3']);
    for (const result of results) result.forEach(({ entries }, at) => expect(entries[0]).toBe(firstRows[at]));

    for (const change of [{ from: 'price/4', to: '~' }, { from: '', to: 'price/4' }, { prefix: 'price/2' }]) {
      results.length = 0;
      range = { ...range, ...change };
      render();
      expect(new Set(results.flat().map(frameOf))).toEqual(new Set(['']));
      await settle();
    }
  },
);

test('the hooks work for a guest, and return an error once it is revoked', async () => {
  const { hooks, host, link, settle, show } = await setUp();
  const heard: unknown[] = [];
  let name = 'Bob';
  const { Probe, last } = probe(() => ({
    status: hooks.useStatus(),
    price: hooks.usePredictedKey('price'),
    stored: hooks.useKey('price'),
    people: hooks.usePresence('people', name),
    send: hooks.useChannel('cheers', ({ value }) => heard.push(value)),
    bid: hooks.useAction('bid'),
  }));
  const render = () => show(h(hooks.ClusterProvider, { options: { invitation: link } }, h(Probe)));
  render();
  await settle();
  await last().bid.run(5);
  host.channel('cheers').send('bravo');
  await settle();
  expect(last()).toMatchObject({
    price: { value: 5 },
    stored: { value: 5 },
    people: { entries: [{ value: 'Bob' }], error: null },
  });
  expect([heard, last().send('thanks'), last().send.error]).toEqual([['bravo'], true, null]);

  await host.revoke(link);
  await settle();
  name = 'Robert';
  render();
  void last().bid.run(6);
  await settle();
  render();
  const { status, price, stored, people, bid } = last();
  expect(status.phase).toBe('revoked');
  for (const { error } of [price, stored, people, bid]) expect(error).toMatchObject(FORBIDDEN);
});

test.each(['before', 'after'])(
  'a hook without permission returns `forbidden` if it mounts %s the guest’s permissions load',
  async (when) => {
    const { hooks, host, settle, show } = await setUp();
    const guest = await openGuest({ ...options, invitation: await host.invite({ read: ['seen/'] }) });
    if (when === 'after') await guest.ready();
    const { Probe, last } = probe(() => ({
      key: hooks.useKey('price'),
      predicted: hooks.usePredictedEntries(''),
      people: hooks.usePresence('people', 'Bob'),
      onlySeen: hooks.usePresence('seen', 'Bob'),
      send: hooks.useChannel('cheers'),
    }));
    const render = () => show(h(hooks.ClusterProvider, { cluster: guest }, h(Probe)));
    render();
    await settle();
    render();
    for (const [name, { error }] of Object.entries(last())) expect(error, name).toMatchObject(FORBIDDEN);
    expect(last().send('hello')).toBe(false);
  },
);

test('tabraft/react accepts an open guest, but useCluster reports that it is for members only', async () => {
  const { link, show } = await setUp();
  const cluster = await openGuest({ ...options, invitation: link });
  const client = probe(() => useClient());
  show(h(forMembers.ClusterProvider, { cluster }, h(client.Probe)));
  expect(client.last()).toBe(cluster);
  const member = h(probe(() => forMembers.useCluster()).Probe);
  expect(() => show(h(ClusterProvider, { cluster }, member))).toThrow('useCluster is for members');
});

test('without the members prop, a provider explains why it cannot open a member', async () => {
  const { host, settle, show } = await setUp();
  const errorFallback = vi.fn(({ message }: Error) => message);
  show(h(ClusterProvider, { options: { ...options, invitation: host.invitation }, errorFallback }));
  await settle();
  expect(errorFallback).toHaveLastReturnedWith(expect.stringContaining('This is a member’s link'));
  show(h(ClusterProvider, { options, create: true, errorFallback }));
  await settle();
  expect(errorFallback).toHaveLastReturnedWith(expect.stringContaining('a guest cannot create a cluster'));
  expect(() => show(h(ClusterProvider, { options, members: library as never }))).toThrow(
    'members: expected a function',
  );
});

test('mounted hooks follow the updates of an invitation, and unaffected views stay loaded', async () => {
  const { hooks, host, settle, show } = await setUp();
  const named = { name: 'bidders', update: true, read: ['title'] };
  const guest = await openGuest({ ...options, invitation: await host.invite(named) });
  await guest.ready();
  const heard: unknown[] = [];
  const titleStates = new Set<boolean>();
  const { Probe, last } = probe(() => {
    titleStates.add(hooks.useKey('title').loaded);
    return {
      stored: hooks.useKey('price'),
      predicted: hooks.usePredictedKey('price'),
      people: hooks.usePresence('people', 'Bob'),
      onlySeen: hooks.usePresence('people'),
      send: hooks.useChannel('cheers', ({ value }) => heard.push(value)),
    };
  });
  show(h(hooks.ClusterProvider, { cluster: guest }, h(Probe)));
  await settle();
  titleStates.clear();

  for (const value of [1, 2]) {
    await host.put('price', value);
    await host.invite({ ...named, ...RIGHTS, read: ['title', 'price'] });
    await settle();
    host.channel('cheers').send(value);
    await settle();
    for (const [name, { error }] of Object.entries(last())) expect(error, name).toBeNull();
    const people = { entries: [{ value: 'Bob' }] };
    expect(last()).toMatchObject({ stored: { value }, predicted: { value }, people, onlySeen: people });

    await host.invite(named);
    await settle();
    for (const [name, { error }] of Object.entries(last())) expect(error, name).toMatchObject(FORBIDDEN);
    expect(last().stored.value).toBe(value);
  }
  expect(heard).toEqual([1, 2]);
  expect([...titleStates]).toEqual([true]);
});
