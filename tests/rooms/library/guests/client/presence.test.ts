import { expect, it, vi } from 'vitest';
import * as v from 'valibot';
import { SharedData } from '../../../../../src/tab/data/writes/shared-data.ts';
import { GuestPresence } from '../../../../../src/rooms/library/guests/client/guest-presence.ts';
import { openWith } from '../../../../support/sim-actions.ts';
import { FORBIDDEN, rawGuest, visit } from '../../../../support/sim-guests.ts';
import { inTabs, type SimTabs } from '../../../../support/sim-tabs.ts';

async function room(tabs: SimTabs) {
  const { cluster } = await openWith(tabs, { version: 1, actions: {} });
  const link = await cluster.invite({ presence: ['people'] });
  const stored = async () => (await cluster.entries({ prefix: 'people/' })).map(({ value }) => value);
  return { cluster, link, stored, ...(await visit(tabs, link)) };
}

it(
  'a guest’s presence writes its newest value ten times a second, and sets it again if it is lost',
  inTabs(async (tabs) => {
    const { cluster, guest, stored } = await room(tabs);
    const people = guest.presence('people');
    await people.set(0);
    const sets: Promise<void>[] = [];
    for (let value = 1; value <= 200; value += 1) {
      sets.push(people.set(value));
      await tabs.sleep(10);
    }
    await Promise.all(sets);
    const { value, version = 0 } = (await cluster.get(people.key)) ?? {};
    expect([value, version > 15 && version <= 23]).toEqual([200, true]);
    for (const pauseMs of [0, 1000]) {
      await tabs.sleep(pauseMs);
      await cluster.delete(people.key);
      await tabs.until(async () => (await stored()).length === 1);
    }
    await tabs.sleep(1000);
    expect(await cluster.get(people.key)).toMatchObject({ value: 200, version: 1 });
    await people.set(null);
    expect([await stored(), people.getSnapshot().entries]).toEqual([[], []]);
  }),
);

it(
  'a guest’s presence ends when its last handle closes, and can be reopened immediately',
  inTabs(async (tabs) => {
    const { guest, stored } = await room(tabs);
    const first = guest.presence('people');
    expect(guest.presence('people')).toBe(first);
    await first.set(1);
    first.close();
    await tabs.sleep(500);
    expect(await stored()).toEqual([1]);
    first.close();
    await expect(first.set(2)).rejects.toMatchObject({ code: 'invalid' });
    const second = guest.presence('people');
    await second.set(3);
    expect(second.getSnapshot().entries).toMatchObject([{ value: 3 }]);
    second.close();
    await tabs.until(async () => (await stored()).length === 0);
    expect(() => guest.presence('')).toThrow('expected a name');
  }),
);

it(
  'a guest’s `set` rejects on a schema error or after a revocation, and resolves on close',
  inTabs(async (tabs) => {
    const { cluster, guest, link } = await room(tabs);
    const strict = await visit(tabs, link, undefined, { schemas: { 'people/': v.string() } });
    await expect(strict.guest.presence('people').set(1)).rejects.toMatchObject({ code: 'invalid' });
    const waiting = strict.guest.presence('people').set('a');
    await strict.guest.close();
    await waiting;
    await cluster.revoke(link);
    await expect(guest.presence('people').set(1)).rejects.toMatchObject(FORBIDDEN);
  }),
);

it(
  'a value that the member rejects does not cause the guest’s next value to fail',
  inTabs(async (tabs) => {
    const options = { app: 'test', signaling: '/signaling', codec: 'json' } as const;
    const cluster = await tabs.openTab().openCluster({ ...options, schemas: { 'people/': v.string() } });
    const { guest } = await visit(tabs, await cluster.invite({ presence: ['people'] }));
    const people = guest.presence('people');
    const outcomes = await Promise.allSettled([people.set(1), people.set('a')]);
    expect(outcomes).toMatchObject([{ reason: { code: 'invalid' } }, { status: 'fulfilled' }]);
    expect(await cluster.get(people.key)).toMatchObject({ value: 'a' });
  }),
);

it(
  'a guest forgets a presence that it has closed, once its entry is removed',
  inTabs(async (tabs) => {
    const { guest, stored } = await room(tabs);
    const hold = vi.spyOn(GuestPresence.prototype, 'hold');
    guest.presence('people').close();
    const second = guest.presence('people');
    await second.set(1);
    second.close();
    guest.presence('people').close();
    await tabs.until(async () => (await stored()).length === 0);
    await tabs.sleep(500);
    guest.presence('people');
    const objects = hold.mock.contexts;
    hold.mockRestore();
    expect(objects.map((each) => objects.indexOf(each))).toEqual([0, 1, 1, 3]);
  }),
);

it(
  'a member retries removing a guest’s entry every second until it succeeds',
  inTabs(async (tabs) => {
    const { guest, stored } = await room(tabs);
    await guest.presence('people').set(1);
    await tabs.sleep(500);
    const commit = vi.spyOn(SharedData.prototype, 'commit').mockRejectedValue(new Error('lost'));
    await guest.close();
    await tabs.sleep(2500);
    const attempts = commit.mock.calls.length;
    commit.mockRestore();
    expect([attempts, await stored()]).toEqual([3, [1]]);
    await tabs.sleep(1000);
    expect(await stored()).toEqual([]);
  }),
);

it(
  'an entry updated by members is deleted when its guest closes, unless a member has taken ownership',
  inTabs(async (tabs) => {
    const [a, b, c] = await tabs.openThree();
    const link = await a.cluster.invite({ presence: ['updated', 'taken'] });
    const { guest } = await visit(tabs, link, tabs.openTab(c.tab.browser));
    const updated = guest.presence('updated');
    const taken = guest.presence('taken');
    await Promise.all([updated.set(1), taken.set(1)]);
    for (const { cluster } of [a, b, c]) await cluster.update(updated.key, () => '2');
    await b.cluster.put(taken.key, '2', { ephemeral: true });
    await guest.close();
    await tabs.sleep(1000);
    expect((await a.cluster.entries()).map(({ key }) => key)).toEqual([taken.key]);
  }),
);

it(
  'a member keeps an entry that the guest has rewritten in a newer session',
  inTabs(async (tabs) => {
    const { link, stored } = await room(tabs);
    const ids = { secret: tabs.time.createId(), tab: tabs.time.createId() };
    for (const value of [1, 2]) {
      const { stream } = await rawGuest(tabs, link, ids);
      stream.send({ type: 'presence', id: 1, name: 'people', text: String(value) });
      // A replaced session removes its entries after three seconds.
      await tabs.sleep(4000);
      expect(await stored()).toEqual([value]);
    }
  }),
);
