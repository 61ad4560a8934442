// @vitest-environment jsdom
import { createElement as h } from 'react';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { withActions } from '../../../../src/rooms/library/actions/index.ts';
import {
  ClusterProvider,
  createHooks,
  useAction,
  useCountdown,
  useNow,
} from '../../../../src/rooms/library/bindings/react.ts';
import type { ChannelMessage } from '../../../../src/tab/api/types.ts';
import type { Cluster } from '../../../../src/rooms/library/index.ts';
import { createNetwork, createScreen, probe } from './support.ts';

const options = { app: 'a', codec: 'json', schemas: { price: z.number() } } as const;
const hooks = createHooks({
  options,
  channels: { cheers: z.string().trim() },
  actions: (cluster) =>
    withActions(cluster, {
      version: 1,
      actions: {
        async bid(tx, price: number) {
          if (price <= ((await tx.get('price'))?.value ?? 0)) throw new Error('Too low.');
          tx.put('price', price);
          return price;
        },
      },
    }),
});

/** The hook runs in the guest's tab. The host's provider has no children, and executes the actions. */
async function inGuest<T>(useHook: () => T) {
  const network = createNetwork();
  const [{ cluster: host }, { cluster: guest }] = await network.openTabs(2, options);
  const { Probe, ...seen } = probe(useHook);
  const screen = createScreen();
  const show = (isMounted = true) =>
    screen(h(hooks.ClusterProvider, { cluster: guest }, isMounted && h(Probe)));
  createScreen()(h(hooks.ClusterProvider, { cluster: host }));
  show();
  return { network, host, guest, show, ...seen };
}

test('a predicted view shows a call at once, and confirms it without a flicker', async () => {
  const { network, results, last } = await inGuest(() => ({
    ...hooks.usePredictedKey('price'),
    entries: hooks.usePredictedEntries('').entries,
    stored: hooks.useKey('price').value,
    run: hooks.useActions().run,
  }));
  await network.until(() => last().loaded);
  const ended = last().run('bid', 5);
  await network.sleep(1);
  expect(last()).toMatchObject({ value: 5, pending: true, stored: undefined, entries: [{ pending: true }] });
  await ended;
  await network.sleep(1);
  expect(last()).toMatchObject({ value: 5, pending: false, stored: 5 });
  const states = results.map(({ value, pending }) => `${value} ${pending}`);
  expect(states.filter((state, at) => state !== states[at - 1])).toEqual([
    'undefined false',
    '5 true',
    '5 false',
  ]);
});

test('useAction is pending until its last call ends, and keeps an error until the next call', async () => {
  const { network, results, last } = await inGuest(() => hooks.useAction('bid'));
  const { run } = last();
  await run(5);
  void run(4); // Its rejection must not count as unhandled.
  await network.sleep(150);
  const second = run(6);
  await network.until(() => last().error);
  expect(last()).toMatchObject({ pending: true, result: undefined });
  await second;
  await network.sleep(1);
  expect(last()).toMatchObject({ pending: false, result: 6, error: { message: 'Too low.' } });
  const third = run(1);
  await network.sleep(1);
  expect(last()).toEqual({ run, pending: true, result: undefined, error: null });
  await expect(third).rejects.toThrow('Too low.');
  expect(results.every((each) => each.run === run)).toBe(true);
});

test('useChannel calls the latest listener once for each valid value, until it unmounts', async () => {
  const heard: [string, unknown][] = [];
  let listener = 'first';
  const { network, host, guest, show, last } = await inGuest(() => {
    const name = listener;
    return hooks.useChannel('cheers', ({ value }) => heard.push([name, value]));
  });
  const cheers = host.channel('cheers');
  const answers: ChannelMessage<unknown>[] = [];
  const send = (...values: (string | number)[]) => values.every(cheers.send) && network.sleep(500);
  cheers.subscribe((message) => answers.push(message));
  expect(last()('thanks')).toBe(true);
  expect(() => last()(1 as never)).toThrow('The channel "cheers" rejects the value');
  await send(1, ' bravo ');
  listener = 'second';
  show();
  await send('again');
  show(false);
  await send('unheard');
  expect(heard).toEqual([
    ['first', 'bravo'],
    ['second', 'again'],
  ]);
  expect(answers).toMatchObject([{ from: guest.self.id, value: 'thanks' }]);
});

test('useCountdown ticks at its interval, follows an extended deadline, and reaches 0 on time', async () => {
  let endsAt: number | null = null;
  const { network, guest, show, results, last } = await inGuest(() => hooks.useCountdown(endsAt, 700));
  endsAt = guest.now() + 2000;
  show();
  await network.sleep(1000);
  endsAt += 1000;
  show();
  await network.sleep(endsAt - guest.now() - 5);
  expect(last()).toBe(700);
  await network.sleep(10);
  expect(last()).toBe(0);
  await network.sleep(2000);
  expect(results).toEqual([null, 2100, 1400, 2100, 1400, 700, 0]);
});

test('the clock hooks wait until the time is known, and stop reading it after unmounting', async () => {
  const network = createNetwork();
  const start = network.now;
  let reads = 0;
  const now = () => {
    reads += 1;
    return network.now < start + 1000 ? 0 : 60_000 + network.now - start;
  };
  const clock = probe(() => useNow(2000));
  const countdown = probe(() => useCountdown(65_000, 60_000));
  const show = createScreen();
  show(h(ClusterProvider, { cluster: { now } as unknown as Cluster }, h(clock.Probe), h(countdown.Probe)));
  await network.sleep(5100);
  expect(clock.results).toEqual([0, 60_000, 62_000, 64_000]);
  expect(countdown.results).toEqual([null, 60_000, 0]);
  show(null);
  const before = reads;
  await network.sleep(5000);
  expect(reads).toBe(before);
});

test('the data, channel and clock hooks need only the matching parts of a cluster', async () => {
  const network = createNetwork();
  const [{ cluster }] = await network.openTabs(1, options);
  const parts = (['live', 'presence', 'channel', 'now'] as const).map((name) => [
    name,
    cluster[name].bind(cluster),
  ]);
  const { Probe, last } = probe(() => ({
    price: hooks.useKey('price').value,
    people: hooks.usePresence('people', 'Ada').entries,
    send: hooks.useChannel('cheers'),
    now: hooks.useNow(),
  }));
  createScreen()(h(ClusterProvider, { cluster: Object.fromEntries(parts) as Cluster }, h(Probe)));
  await cluster.put('price', 1);
  await network.until(() => last().people.length > 0);
  expect([last().price, last().send('hello'), last().now > 0]).toEqual([1, true, true]);
});

const CLUSTER = { now: () => 1 } as Cluster;

test.each<[string, () => unknown, object?]>([
  ['This hook needs actions', () => useAction('bid')],
  ['useNow: intervalMs: expected a number above 0, received 0', () => useNow(0)],
  ['useCountdown: intervalMs', () => useCountdown(1, NaN)],
  ['useCountdown: endsAt', () => useCountdown(NaN)],
  ['actions must return the result of withActions', () => null, { actions: () => undefined }],
  ['create needs options', () => null, { create: true }],
])('incorrect usage throws "%s"', (message, useHook, props) => {
  const provider = h(ClusterProvider, { cluster: CLUSTER, ...props }, h(probe(useHook).Probe));
  expect(() => createScreen()(provider)).toThrow(message);
});

test.each([
  [undefined, 'options: expected'],
  [{ app: 'a' }, 'expected options, actions and channels, received app'],
  [{ options, actions: { bid: () => 1 } }, 'actions: expected a function'],
  [{ options, channels: { cheers: 'string' } }, 'channels: expected a Standard Schema'],
])('createHooks rejects an invalid configuration (case %#)', (config, message) => {
  expect(() => createHooks(config as never)).toThrow(message);
});

test('useInvitations follows the invitations that another member makes and revokes', async () => {
  const { network, host, last } = await inGuest(hooks.useInvitations);
  await network.until(() => last().loaded);
  const link = await host.invite({ name: 'pupils' });
  await network.until(() => last().invitations.length === 1);
  expect(last()).toMatchObject({ invitations: [{ name: 'pupils', link, guests: [] }], error: null });
  await host.revoke(link);
  await network.until(() => last().invitations.length === 0);
});

test('the key hooks show a guest’s cached data while its host is closed', async () => {
  const network = createNetwork();
  const [{ cluster: host }] = await network.openTabs(1, options);
  await host.put('price', 5);
  const guestOptions = {
    ...options,
    signaling: '/signaling',
    invitation: await host.invite({ read: ['price'] }),
    cache: true,
  };
  const tab = network.openTab();
  const first = await tab.openGuest(guestOptions);
  const view = first.live({ key: 'price' });
  await network.until(() => view.getSnapshot().loaded);
  await Promise.all([first.close(), host.close()]);

  const { Probe, last } = probe(() => [hooks.useKey('price'), hooks.usePredictedKey('price')]);
  createScreen()(h(hooks.ClusterProvider, { cluster: await tab.openGuest(guestOptions) }, h(Probe)));
  await network.sleep(1);
  const cached = { loaded: false, stale: true, value: 5 };
  expect(last()).toMatchObject([cached, cached]);
});
