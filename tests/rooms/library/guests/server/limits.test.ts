import { describe, expect, it } from 'vitest';
import { RECEIPTS_PREFIX } from '../../../../../src/rooms/library/seam/action-protocol.ts';
import { GUESTS } from '../../../../../src/core/kv/reserved.ts';
import { GUEST_KEYS_KEY } from '../../../../../src/rooms/library/contract/room-keys.ts';
import { add, openWith } from '../../../../support/sim-actions.ts';
import { rawGuest, visit, visitWith } from '../../../../support/sim-guests.ts';
import { inTabs, type SimTabs } from '../../../../support/sim-tabs.ts';

const APP = { version: 1, actions: { add, secret: add } };
const RIGHTS = { read: ['public/'], actions: ['add'], channels: ['chat'], presence: ['people'] };

async function room(tabs: SimTabs) {
  const host = await openWith(tabs, APP);
  return { ...host, link: await host.cluster.invite(RIGHTS) };
}

const calls = (first: number, ...list: [number, string, string?][]) => ({
  type: 'actions',
  body: {
    version: 1,
    first,
    since: 1e9,
    wantsResponse: false,
    calls: list.map(([number, name, args = '["n"]']) => [number, [name, args]]),
  },
});
const watch = (id: number, more = {}) => ({ type: 'watch', id, scope: { prefix: 'public/' }, ...more });
const range = (from: string, to: string | null) => ({ from, to, limit: 9, isReversed: false });
const times = <T>(length: number, create: (at: number) => T) => Array.from({ length }, (_, at) => create(at));

describe('a modified guest', () => {
  it(
    'gets a forbidden error for everything that its invitation does not permit',
    inTabs(async (tabs) => {
      const { link, cluster } = await room(tabs);
      await cluster.put('people/notes/1', 'hidden');
      const { stream, received } = await rawGuest(tabs, link);
      const reads = [
        'secret',
        GUEST_KEYS_KEY,
        `${RECEIPTS_PREFIX}other`,
        'people/notes/1',
        `public/${'x'.repeat(3000)}`,
        range('', 'public0'),
        range('public/', null),
        range('public/', 'public1'),
        range(GUESTS, null),
        range('people/', 'people0'),
      ];
      const requests = [
        ...reads.map((of) => ({ type: 'read', of, isLocal: true })),
        ...['', 'people', 'people/no', 'people/notes/', GUESTS].map((prefix) =>
          watch(0, { scope: { prefix } }),
        ),
        watch(0, { also: [{ key: 'secret' }] }),
        { type: 'presence', name: 'staff', text: '1' },
      ];
      for (const [id, request] of requests.entries()) stream.send({ ...request, id });
      stream.send(watch(100, { also: [] }));
      stream.send({ type: 'presence', id: 101, name: 'people', text: 'no JSON' });
      await tabs.sleep(1000);
      stream.send({ type: 'feed', id: 100, response: [{ prefix: '' }] });
      await tabs.sleep(1000);
      const failures = received.flatMap((each) =>
        each.type === 'failed' ? [`${each.id} ${each.code}`] : [],
      );
      expect(failures.sort()).toEqual(
        [...requests.map((_, id) => `${id} forbidden`), '100 forbidden', '101 invalid'].sort(),
      );
      expect(await cluster.entries()).toHaveLength(1);
    }),
  );

  it(
    'is disconnected for a request that violates the protocol',
    inTabs(async (tabs) => {
      const { link, valueOf } = await room(tabs);
      const scripts = [
        [calls(1, [1, 'secret'])],
        [calls(1, [101, 'add'])],
        [calls(2, [1, 'add'])],
        [calls(5), calls(4)],
        [calls(1, [1, 'add', '"n"'])],
        [calls(1, [1, 'add', JSON.stringify(['n'.repeat(70_000)])])],
        [{ type: 'channel', body: ['staff', '', '1', '', 1] }],
        [{ type: 'channel', body: ['chat', '', '{', '', 1] }],
        [{ type: 'channel', body: ['chat', '', '1'.repeat(4097), '', 1] }],
        [{ type: 'presence', id: 1, name: 'people', text: '1'.repeat(4097) }],
        [watch(1), watch(1)],
        [watch(1), { type: 'feed', id: 1, response: 'more' }, { type: 'feed', id: 1, response: 'more' }],
        [watch(1, { also: [] }), watch(2, { also: [] })],
        [watch(1, { also: times(129, () => ({ key: 'public/a' })) })],
        times(101, watch),
        [{ type: 'read', id: 1, of: 'x'.repeat(600_000), isLocal: true }],
        [
          {
            type: 'hello',
            version: 1,
            token: 'x'.repeat(22),
            secret: 'x'.repeat(22),
            tab: 'x'.repeat(22),
            connection: 1,
          },
        ],
        [{ type: 'startAnew' }],
      ];
      for (const script of [times(100, watch), ...scripts]) {
        const { stream } = await rawGuest(tabs, link);
        for (const request of script) stream.send(request);
        await tabs.sleep(2000);
        expect(stream.isClosed, JSON.stringify(script).slice(0, 200)).toBe(scripts.includes(script as never));
      }
      for (const texts of [
        ['!'],
        times(30, () => 'p'),
        times(300, () => `.${JSON.stringify({ type: 'clock', body: [1, 1], pad: 'x'.repeat(9000) })}`),
      ]) {
        const { stream, wire } = await rawGuest(tabs, link);
        for (const text of texts) wire.send(text);
        await tabs.sleep(500);
        expect(stream.isClosed).toBe(true);
      }
      expect(await valueOf('n')).toBeUndefined();
    }),
  );

  it(
    'gets nothing before its admission',
    inTabs(async (tabs) => {
      const { link } = await room(tabs);
      expect((await rawGuest(tabs, link, { version: 2 })).received).toEqual([
        { type: 'refused', reason: 'version' },
      ]);
      for (const hello of [{ tab: 'a/b'.repeat(7) }, { pad: 'x'.repeat(2000) }, { ...watch(1) }])
        expect((await rawGuest(tabs, link, hello)).received).toEqual([]);
      const idle = await rawGuest(tabs, link, null);
      await tabs.sleep(25_000);
      expect(idle.stream.isClosed).toBe(false);
      await tabs.sleep(10_000);
      expect([idle.stream.isClosed, idle.received]).toEqual([true, []]);
    }),
  );

  it(
    'receives only the channels that its invitation permits',
    inTabs(async (tabs) => {
      const { link, cluster } = await room(tabs);
      const { received } = await rawGuest(tabs, link);
      for (const name of ['staff', 'chat']) cluster.channel(name).send(1);
      await tabs.until(() => received.length > 1);
      expect(received.slice(1)).toMatchObject([{ topic: 'channel', body: { 0: 'chat' } }]);
    }),
  );

  it(
    'cannot choose its name',
    inTabs(async (tabs) => {
      const { link, cluster } = await room(tabs);
      const senders: string[] = [];
      cluster.channel('chat').subscribe(({ from, tab }) => senders.push(`${from} ${tab.split('.')[0]}`));
      const { stream } = await rawGuest(tabs, link);
      stream.send({ type: 'channel', body: ['chat', cluster.self.id, '1', 'page', 1] });
      await tabs.until(() => senders.length > 0);
      const id = (await cluster.invitations())[0]?.guests[0]?.id;
      expect(senders).toEqual([`${id} ${id}`]);
    }),
  );

  it(
    'is rate-limited while other guests are still served',
    inTabs(async (tabs) => {
      const { link, cluster, valueOf } = await room(tabs);
      const honest = await visitWith(tabs, link, APP);
      const reader = await rawGuest(tabs, link);
      const caller = await rawGuest(tabs, link);
      const talker = await rawGuest(tabs, link);
      const results = () => reader.received.filter(({ type }) => type === 'result').length;
      let heard = 0;
      cluster.channel('chat').subscribe(() => (heard += 1));
      for (let id = 1; id <= 1000; id += 1) {
        reader.stream.send({ type: 'read', id, of: range('public/', 'public0'), isLocal: true });
        caller.stream.send(calls(id, [id, 'add']));
        talker.stream.send({ type: 'channel', body: ['chat', '', '1', '', id] });
      }
      const start = tabs.time.now;
      await honest.run('add', 'own');
      expect(tabs.time.now - start).toBeLessThan(300);
      await tabs.sleep(2000);
      // The burst, and two seconds of the rate.
      expect(results()).toBeGreaterThan(170);
      expect(results()).toBeLessThan(210);
      expect(Number(await valueOf('n'))).toBeLessThan(400);
      expect(heard).toBeGreaterThanOrEqual(200);
      expect(heard).toBeLessThan(250);
      await tabs.until(() => results() === 1000);
      expect([reader, caller, talker].map(({ stream }) => stream.isClosed)).toEqual([false, false, false]);
    }),
  );

  it(
    'that acknowledges nothing gets one window of data',
    inTabs(async (tabs) => {
      const { link, cluster } = await room(tabs);
      for (let count = 0; count < 20; count += 1) await cluster.put(`public/${count}`, 'x'.repeat(50_000));
      const { stream, wire } = await rawGuest(tabs, link);
      let chars = 0;
      wire.onText = (text) => (text === 'p' ? wire.send('q') : (chars += text.length));
      for (const request of times(100, watch)) stream.send(request);
      const { guest } = await visit(tabs, link);
      expect(await guest.entries({ prefix: 'public/' })).toHaveLength(20);
      await tabs.sleep(10_000);
      expect(chars).toBeLessThan(50_000);
    }),
  );
});

describe('a member', () => {
  it(
    'serves 8 tabs per guest and 256 in total, and one link cannot lock out another',
    inTabs(async (tabs) => {
      const { link, cluster } = await room(tabs);
      const typesOf = (all: Awaited<ReturnType<typeof rawGuest>>[]) =>
        all.map(({ received }) => received[0]?.type);
      const own = await Promise.all(times(9, () => rawGuest(tabs, link, { secret: 's'.repeat(22) })));
      expect(typesOf(own).sort()).toEqual(['refused', ...times(8, () => 'welcome')]);
      const crowd = await Promise.all(times(248, () => rawGuest(tabs, link)));
      expect(new Set(typesOf(crowd))).toEqual(new Set(['welcome']));
      const late = await visit(tabs, link);
      await tabs.until(() => late.guest.status.message?.includes('cannot accept more guests') === true);
      await (await visit(tabs, await cluster.invite({}))).guest.ready();
      await tabs.sleep(100);
      expect(crowd.filter(({ stream }) => stream.isClosed)).toHaveLength(1);
    }),
  );

  it(
    'without a quorum refuses a guest immediately, and its `invite` respects the timeout',
    inTabs(async (tabs) => {
      const [a, b, c] = await tabs.openThree();
      const link = await a.cluster.invite({});
      await tabs.sleep(1000);
      for (const { tab } of [b, c]) tab.close();
      await tabs.until(() => !a.cluster.status.hasQuorum);
      await tabs.sleep(10_000);
      const start = tabs.time.now;
      expect((await rawGuest(tabs, link)).received).toEqual([{ type: 'refused', reason: 'no-quorum' }]);
      await expect(a.cluster.invite({ timeoutMs: 500 })).rejects.toMatchObject({ outcome: 'failed' });
      expect(tabs.time.now - start).toBeLessThan(1000);
    }),
  );

  it(
    'disconnects its guests when its node restarts, because the next replica may be older',
    inTabs(async (tabs) => {
      const { link, tab } = await room(tabs);
      const { stream } = await rawGuest(tabs, link);
      tab.worker?.crash();
      await tabs.sleep(500);
      expect(stream.isClosed).toBe(true);
    }),
  );

  it(
    'lets a slow watcher skip changes only if many of its own have waited for long',
    inTabs(async (tabs) => {
      const { link, cluster } = await room(tabs);
      const { guest } = await visit(tabs, link);
      let gaps = 0;
      await cluster.put('public/a', 0);
      const changes = guest.watch({ key: 'public/a' }, { onMissed: () => (gaps += 1) });
      await changes.next();
      const large = Array.from({ length: 10 }, (_, at) => String(at).repeat(60_000));
      const rounds = [
        [8000, 'other', [1, 2]],
        [3000, 'public/a', [3, ...large, 4]],
        [8000, 'public/a', [6]],
      ] as const;
      for (const [at, [pauseMs, key, expected]] of rounds.entries()) {
        expect(gaps).toBe(0);
        await cluster.put('public/a', 2 * at + 1);
        for (const value of large) await cluster.put(key, value);
        await cluster.put('public/a', 2 * at + 2);
        await tabs.sleep(pauseMs);
        for (const value of expected) expect((await changes.next()).value).toMatchObject({ value });
      }
      expect(gaps).toBe(1);
    }),
  );
});

it(
  'an unmodified guest enforces its own limits, and large strings arrive intact',
  inTabs(async (tabs) => {
    const { link, cluster } = await room(tabs);
    const { guest } = await visitWith(tabs, link, APP);
    const views = times(100, () => guest.live({ prefix: 'public/' }));
    const text = 'a😀'.repeat(12_000);
    await cluster.put('public/a', text);
    await tabs.until(() =>
      views.every(
        (view) => view.getSnapshot().entries[0]?.value === text || view.getSnapshot().error !== null,
      ),
    );
    expect(views.flatMap((view) => view.getSnapshot().error?.code ?? [])).toEqual(['overloaded']);
    for (const view of views) view.close();
    await expect(guest.presence('people').set('x'.repeat(4096))).rejects.toMatchObject({ code: 'invalid' });
    const reads = await Promise.allSettled(times(4097, () => guest.get('public/b', { timeoutMs: 60_000 })));
    expect(reads.slice(4095)).toMatchObject([{ value: null }, { reason: { code: 'overloaded' } }]);
    expect(guest.status.phase).toBe('ready');
  }),
);
