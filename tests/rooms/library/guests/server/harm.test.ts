import { describe, expect, it, vi } from 'vitest';
import { z } from 'zod';
import type { Cluster } from '../../../../../src/rooms/library/index.ts';
import { RECEIPTS_PREFIX } from '../../../../../src/rooms/library/seam/action-protocol.ts';
import { ClusterError } from '../../../../../src/tab/api/cluster-error.ts';
import { Watch } from '../../../../../src/tab/data/reads/watch.ts';
import { SharedData } from '../../../../../src/tab/data/writes/shared-data.ts';
import { MemberWire } from '../../../../../src/rooms/library/guests/network/member-wire.ts';
import { KeyValueMachine } from '../../../../../src/core/kv/machine.ts';
import { add, openWith, threeWith, type Tx } from '../../../../support/sim-actions.ts';
import { rawGuest, visit, visitWith } from '../../../../support/sim-guests.ts';
import { inTabs } from '../../../../support/sim-tabs.ts';

const actions = {
  add,
  async long(tx: Tx, length: number) {
    await add(tx, 'long');
    return 'x'.repeat(length);
  },
  count: async (tx: Tx) => tx.put('count', (await tx.entries({ prefix: 'people/' })).length),
};
const APP = { version: 1, actions };
const times = <T>(length: number, create: (at: number) => T) => Array.from({ length }, (_, at) => create(at));
const receiptsOf = async (cluster: Cluster<unknown>) =>
  (await cluster.entries({ prefix: RECEIPTS_PREFIX })).map(
    ({ key }) => key.slice(RECEIPTS_PREFIX.length).split('.')[0],
  );

describe('hidden keys', () => {
  it(
    'under a presence key are not read for a guest, and changes to them send no message',
    inTabs(async (tabs) => {
      const { cluster } = await openWith(tabs, APP);
      const id = 'm'.repeat(22);
      const entries = [`people/${id}`, `people/team/${id}`];
      const granted = ['people/open/1', 'people/open/deep/2', 'people/p', 'people/p/1'];
      const visible = [...entries, ...granted].sort();
      const hidden = [
        'people',
        'people/a',
        'people/p2/1',
        `people/notes/${id}`,
        'people/team/deep/1',
        'people0',
      ];
      for (const key of [...granted, ...hidden]) await cluster.put(key, 1);
      for (const key of entries) await cluster.put(key, 1, { ephemeral: true });
      const read = ['people/open/', 'people/open/deep/', 'people/p', 'other/'];
      const { stream, received } = await rawGuest(
        tabs,
        await cluster.invite({ presence: ['people', 'people/team'], read }),
      );
      const range = vi.spyOn(KeyValueMachine.prototype, 'range');
      const item = vi.spyOn(KeyValueMachine.prototype, 'item');
      stream.send({ type: 'watch', id: 1, scope: { prefix: 'people/' } });
      await tabs.until(() => received.length === 2);
      const touched = JSON.stringify([range.mock.results, item.mock.calls]);
      vi.restoreAllMocks();
      expect(hidden.filter((key) => touched.includes(`"${key}"`))).toEqual([]);
      expect(
        JSON.stringify(received[1])
          .match(/people[^"]*/g)
          ?.sort(),
      ).toEqual(visible);

      stream.send({ type: 'feed', id: 1, response: 'more' });
      for (const key of [...hidden, `people/team/${id}`]) await cluster.put(key, 2, { ephemeral: true });
      await tabs.sleep(500);
      expect(received.slice(2)).toMatchObject([{ message: { changes: [{ key: `people/team/${id}` }] } }]);
    }),
  );
});

describe('a modified guest', () => {
  it(
    'is rate-limited for snapshots that it requests and then cancels',
    inTabs(async (tabs) => {
      const { cluster } = await openWith(tabs, APP);
      for (const at of times(20, String)) await cluster.put(`public/${at}`, 'x'.repeat(50_000));
      const { stream } = await rawGuest(tabs, await cluster.invite({ read: ['public/'] }));
      const range = vi.spyOn(KeyValueMachine.prototype, 'range');
      for (let id = 0; id < 100; id += 1) {
        stream.send({ type: 'watch', id, scope: { prefix: 'public/' } });
        stream.send({ type: 'feed', id, response: 'end' });
        await tabs.sleep(50);
      }
      const states = range.mock.calls.length;
      range.mockRestore();
      // Each has a megabyte: four at once, and one a second.
      expect(states).toSatisfy((count: number) => count >= 4 && count < 25);
      expect(stream.isClosed).toBe(false);
    }),
  );

  it(
    'is limited to 1 MB per second after a 4 MB burst',
    inTabs(async (tabs) => {
      const { cluster } = await openWith(tabs, APP);
      await cluster.put('a', 'x'.repeat(65_000));
      const { stream, received } = await rawGuest(tabs, await cluster.invite({ read: ['a'] }));
      for (let id = 0; id < 500; id += 1) stream.send({ type: 'read', id, of: 'a', isLocal: true });
      await tabs.sleep(5000);
      expect(received.length).toSatisfy((count: number) => count > 100 && count <= 9 * 16.2);
    }),
  );

  it(
    'writes its presence ten times a second at most',
    inTabs(async (tabs) => {
      const { cluster } = await openWith(tabs, APP);
      const { stream } = await rawGuest(tabs, await cluster.invite({ presence: ['people'] }));
      for (let id = 1; id <= 100; id += 1)
        stream.send({ type: 'presence', id, name: 'people', text: String(id) });
      await tabs.sleep(3050);
      expect(await cluster.entries()).toMatchObject([{ value: 33, version: 33 }]);
      await tabs.sleep(7000);
      expect(await cluster.entries()).toMatchObject([{ value: 100 }]);
    }),
  );
});

it(
  'guests’ cursor updates delay an action or transaction that reads them by less than a second',
  inTabs(
    async (tabs) => {
      const [a, b] = await threeWith(tabs, () => APP);
      const link = await a.cluster.invite({ presence: ['people'] });
      const guests = await Promise.all(times(6, () => visit(tabs, link)));
      const moves = guests.map(async ({ guest }, at) => {
        await guest.ready();
        const presence = guest.presence('people');
        await tabs.sleep(17 * at);
        for (let x = 0; x < 80; x += 1) await Promise.race([presence.set(x), tabs.sleep(100)]);
      });
      await tabs.sleep(2000);
      for (const call of [
        () => b.run('count'),
        () => b.cluster.runTransaction((tx) => actions.count(tx as Tx)),
      ]) {
        const start = tabs.time.now;
        await call();
        expect(tabs.time.now - start).toBeLessThan(1000);
      }
      await Promise.all(moves);
      await tabs.sleep(1000);
      expect(await a.cluster.entries({ prefix: 'people/' })).toMatchObject(times(6, () => ({ value: 79 })));
    },
    { networkMs: [40, 40] },
  ),
);

describe('receipts', () => {
  it(
    'are deleted with their guest or invitation, and other receipts are kept',
    inTabs(async (tabs) => {
      const [a, b] = await threeWith(tabs, () => APP);
      const one = await a.cluster.invite({ actions: ['add'] });
      const two = await a.cluster.invite({ actions: ['add'] });
      const guests = await Promise.all([one, one, two].map((link) => visitWith(tabs, link, APP)));
      await Promise.all([b, ...guests].map(({ run }) => run('add', 'n')));
      const [ann = '', bob, eve] = guests.map(({ guest }) => guest.self.id);
      const guestsLeft = async () => {
        await tabs.sleep(500);
        return (await receiptsOf(a.cluster)).filter((id) => id?.startsWith('guest-'));
      };
      await b.cluster.revoke(one, { guest: ann });
      expect(await guestsLeft()).toEqual([bob, eve].sort());
      await b.cluster.revoke(one);
      expect(await guestsLeft()).toEqual([eve]);
      expect(await receiptsOf(a.cluster)).toHaveLength(2);
    }),
  );

  it(
    'are limited per invitation, and stale ones make space for new ones',
    inTabs(async (tabs) => {
      const { cluster, valueOf, tab } = await openWith(tabs, APP);
      const rights = { actions: ['long'] };
      const link = await cluster.invite(rights);
      const guests = await Promise.all(times(36, () => visitWith(tabs, link, APP)));
      const codes = [];
      for (const { run } of guests) {
        codes.push(
          await run('long', 60_000).then(
            () => 'ok',
            (error: unknown) => (error as { code: string }).code,
          ),
        );
        await tabs.sleep(100);
      }
      expect(codes).toEqual([...times(34, () => 'ok'), 'overloaded', 'overloaded']);
      expect(await valueOf('long')).toBe(34);
      // These need no more room, or have their own.
      await guests[0]?.run('long', 60_000);
      await guests[35]?.run('long', 1);
      await (await visitWith(tabs, await cluster.invite(rights), APP)).run('long', 60_000);

      for (const { guest } of guests) await guest.close();
      tab.crash();
      tab.browser.epochMs += 3 * 3_600_000;
      await openWith(tabs, APP, tab);
      await (await visitWith(tabs, link, APP)).run('long', 60_000);
    }),
  );
});

it(
  'a guest sees a schema’s validation message, but not an exception that the schema throws',
  inTabs(async (tabs) => {
    const logged = vi.spyOn(console, 'error').mockImplementation(() => undefined);
    const key = z.string('Name a key.').refine(() => JSON.parse('hidden') as boolean);
    const { cluster, run } = await openWith(tabs, { ...APP, args: { add: [key] } });
    const guest = await visitWith(tabs, await cluster.invite({ actions: ['add'] }), APP);
    await expect(guest.run('add', 1 as never)).rejects.toThrow('Name a key.');
    await expect(guest.run('add', 'n')).rejects.toThrow('A member’s console says why.');
    await expect(run('add', 'n')).rejects.toThrow('hidden');
    logged.mockRestore();
  }),
);

it(
  'a guest is not admitted if its invitation is revoked while it connects',
  inTabs(async (tabs) => {
    const { cluster } = await openWith(tabs, APP);
    const link = await cluster.invite({ channels: ['chat'] });
    const admit = vi.spyOn(MemberWire.prototype, 'admit').mockImplementationOnce(() => cluster.revoke(link));
    const { guest } = await visit(tabs, link);
    await tabs.until(() => guest.status.phase === 'revoked');
    expect(admit).toHaveBeenCalledOnce();
    admit.mockRestore();
    expect(guest.status.invitation).toBeNull();
  }),
);

it(
  'a guest is notified if the cluster is too full for its presence, which is stored once there is space',
  inTabs(async (tabs) => {
    const { cluster } = await openWith(tabs, APP);
    const { guest } = await visitWith(tabs, await cluster.invite({ presence: ['people'] }), APP);
    const changes = vi.fn();
    await tabs.sleep(5000);
    guest.addEventListener('change', changes);
    const full = new ClusterError('too-large', 'failed', 'Full.');
    const commit = vi.spyOn(SharedData.prototype, 'commit').mockRejectedValueOnce(full);
    await expect(guest.presence('people').set(1)).rejects.toMatchObject({ code: 'too-large' });
    commit.mockRestore();
    await tabs.sleep(1500);
    expect(await cluster.entries()).toMatchObject([{ value: 1 }]);
    expect(changes).not.toHaveBeenCalled();
  }),
);

it(
  'a member’s node removes each watch that a guest cancels',
  inTabs(async (tabs) => {
    const { cluster } = await openWith(tabs, APP);
    const { stream, received } = await rawGuest(tabs, await cluster.invite({ read: ['a'] }));
    const end = vi.spyOn(Watch.prototype, 'return');
    for (const id of [1, 2]) stream.send({ type: 'watch', id, scope: { key: 'a' } });
    await tabs.until(() => received.length === 3);
    stream.send({ type: 'feed', id: 2, response: 'more' });
    for (const id of [1, 2]) stream.send({ type: 'feed', id, response: 'end' });
    await tabs.sleep(500);
    expect([new Set(end.mock.contexts).size, received.length]).toEqual([2, 3]);
    end.mockRestore();
  }),
);

it(
  'a presence value that the member rejects is not sent again',
  inTabs(async (tabs) => {
    const { cluster } = await openWith(tabs, APP);
    const { guest } = await visit(tabs, await cluster.invite({ presence: ['people'] }));
    const decode = vi.spyOn(SharedData.prototype, 'decode').mockImplementation(() => expect.unreachable());
    await expect(guest.presence('people').set(1)).rejects.toMatchObject({ code: 'invalid' });
    decode.mockRestore();
    await cluster.put('people/host', 1);
    await tabs.sleep(2000);
    expect(await cluster.entries()).toHaveLength(1);
  }),
);

it(
  'a member that has just woken sends nothing to a guest whose invitation has expired meanwhile',
  inTabs(
    async (tabs) => {
      const [a] = await threeWith(tabs, () => APP);
      const link = await a.cluster.invite({ read: ['a'], expiresAt: a.cluster.now() + 4000 });
      await tabs.sleep(1000);
      const { guest } = await visit(tabs, link, tabs.openTab(a.tab.browser));
      await tabs.until(() => guest.status.path === 'local');
      a.tab.browser.sleep();
      await tabs.sleep(4000);
      a.tab.browser.wake();
      await expect(guest.get('a', { consistency: 'local', timeoutMs: 30_000 })).rejects.toMatchObject({
        code: 'forbidden',
      });
    },
    { networkMs: [100, 100] },
  ),
);
