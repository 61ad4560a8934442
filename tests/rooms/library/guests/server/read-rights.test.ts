import { describe, expect, it } from 'vitest';
import type { LiveView } from '../../../../../src/rooms/library/index.ts';
import { openWith, type Tx } from '../../../../support/sim-actions.ts';
import { FORBIDDEN, rawGuest, visit, visitWith } from '../../../../support/sim-guests.ts';
import { inTabs } from '../../../../support/sim-tabs.ts';

const actions = {
  async copy(tx: Tx, from: string) {
    tx.put('table/1', (await tx.get(from))?.value ?? 'absent');
  },
};
const APP = { version: 1, actions };

const valuesOf = (view: Pick<LiveView<unknown>, 'getSnapshot'>): unknown[] =>
  view.getSnapshot().entries.map(({ value }) => value);

describe('a read right that ends in a letter or digit', () => {
  it(
    'grants its key and the keys under it, but no longer name',
    inTabs(async (tabs) => {
      const { cluster } = await openWith(tabs, APP);
      for (const key of ['table/1', 'table/1/bill']) await cluster.put(key, key);
      await cluster.put('table/12', 'SECRET');
      const { guest } = await visit(tabs, await cluster.invite({ read: ['table/1'] }));
      expect(await guest.get('table/1')).toMatchObject({ value: 'table/1' });
      expect(await guest.entries({ prefix: 'table/1/' })).toMatchObject([{ value: 'table/1/bill' }]);
      expect((await guest.watch({ key: 'table/1' }).next()).value).toMatchObject({ value: 'table/1' });
      await expect(guest.get('table/12')).rejects.toMatchObject(FORBIDDEN);
      await expect(guest.entries({ prefix: 'table/1' })).rejects.toMatchObject(FORBIDDEN);
      await expect(guest.watch({ prefix: 'table/1' }).next()).rejects.toMatchObject(FORBIDDEN);
      const view = guest.live({ prefix: 'table/1', limit: 5 });
      await tabs.until(() => view.getSnapshot().error !== null);
      expect(view.getSnapshot()).toMatchObject({ entries: [], error: FORBIDDEN });
    }),
  );

  it(
    'is enforced by the member for a guest that does not check it',
    inTabs(async (tabs) => {
      const { cluster } = await openWith(tabs, APP);
      await cluster.put('table/12', 'SECRET');
      const { stream, received } = await rawGuest(tabs, await cluster.invite({ read: ['table/1'] }));
      const range = { from: 'table/1', to: 'table/2', limit: 9, isReversed: false };
      const requests = [
        { type: 'read', of: 'table/12', isLocal: true },
        { type: 'read', of: range, isLocal: false },
        { type: 'watch', scope: { prefix: 'table/1' } },
        { type: 'watch', scope: { key: 'table/12' }, from: 3 },
        { type: 'watch', scope: { key: 'table/1' }, also: [{ key: 'table/12' }] },
      ];
      for (const [id, request] of requests.entries()) stream.send({ ...request, id });
      await tabs.sleep(1000);
      const responses = received.slice(1).filter(({ type }) => type !== 'topic');
      expect(responses).toMatchObject(requests.map(() => ({ code: 'forbidden' })));
    }),
  );

  it(
    'allows no prediction of an action that reads a longer name, and the action still runs',
    inTabs(
      async (tabs) => {
        const { cluster } = await openWith(tabs, APP);
        await cluster.put('table/12', 'copied');
        const link = await cluster.invite({ read: ['table/1'], actions: ['copy'] });
        const { live, run } = await visitWith(tabs, link, APP);
        const view = live({ key: 'table/1' });
        await tabs.until(() => view.getSnapshot().loaded);
        const predicted: unknown[] = [];
        view.subscribe(({ pending }) => pending && predicted.push(...valuesOf(view)));
        await run('copy', 'table/12');
        expect([predicted, valuesOf(view)]).toEqual([[], ['copied']]);
      },
      { networkMs: [20, 20] },
    ),
  );
});

describe('a presence right', () => {
  it(
    'shows the entries of members and guests, and no other key under its name',
    inTabs(async (tabs) => {
      const { cluster } = await openWith(tabs, APP);
      const profile = `people/${cluster.self.id}`;
      const writeSecrets = async (): Promise<void> => {
        for (const key of ['people/ada', profile]) await cluster.put(key, 'SECRET');
        await cluster.put('people/typing', 'SECRET', { ephemeral: true });
      };
      await writeSecrets();
      const host = cluster.presence('people');
      await host.set('host');
      const link = await cluster.invite({ presence: ['people'] });
      const { guest } = await visit(tabs, link);
      const people = guest.presence('people');
      await people.set('guest');
      const raw = await rawGuest(tabs, link);
      const scopes = [{ prefix: 'people/' }, { key: profile }];
      const watch = (id: number, more: object): void => raw.stream.send({ type: 'watch', id, ...more });
      for (const [id, scope] of scopes.entries()) watch(id, { scope });
      await tabs.sleep(500);
      const { revision } = await cluster.put('other', 1);
      await writeSecrets();
      for (const [id, scope] of scopes.entries()) {
        raw.stream.send({ type: 'feed', id, response: 'more' });
        watch(10 + id, { scope, from: revision });
      }
      await tabs.sleep(500);

      expect(raw.received.filter(({ type }) => type === 'watch')).toHaveLength(4);
      expect(JSON.stringify(raw.received)).not.toMatch(/SECRET|people\/(ada|typing)/);
      expect(valuesOf(people).sort()).toEqual(['guest', 'host']);
      const entry = await guest.get(host.key);
      expect([entry?.value, entry]).toEqual(['host', await cluster.get(host.key)]);
      expect(await guest.get(profile)).toBeNull();
      await expect(guest.get('people/ada')).rejects.toMatchObject(FORBIDDEN);
      await expect(guest.entries({ prefix: 'people/' })).rejects.toMatchObject(FORBIDDEN);
    }),
  );

  it(
    'hides a key while it is stored, also as a previous value',
    inTabs(async (tabs) => {
      const { cluster } = await openWith(tabs, APP);
      const key = `people/${cluster.self.id}`;
      const { guest } = await visit(tabs, await cluster.invite({ presence: ['people'] }));
      const watch = guest.watch({ key }, { previous: true });
      await watch.next();
      await cluster.put(key, 'SECRET 1');
      await cluster.put(key, 'first', { ephemeral: true });
      await cluster.put(key, 'second', { ephemeral: true });
      await cluster.put(key, 'SECRET 2');
      await cluster.delete(key);
      await cluster.put(key, 'third', { ephemeral: true });
      for (const [previous, value] of [
        [null, 'first'],
        ['first', 'second'],
        ['second', null],
        [null, 'third'],
      ])
        expect((await watch.next()).value).toMatchObject({ previous, value });
    }),
  );

  it(
    'does not hide the stored keys that a read right grants',
    inTabs(async (tabs) => {
      const { cluster } = await openWith(tabs, APP);
      for (const key of ['people/ada', 'people/ada/notes', 'people/adam']) await cluster.put(key, key);
      const { guest } = await visit(
        tabs,
        await cluster.invite({ read: ['people/ada'], presence: ['people'] }),
      );
      const view = guest.live({ prefix: 'people/' });
      await tabs.until(() => view.getSnapshot().loaded);
      expect(valuesOf(view)).toEqual(['people/ada', 'people/ada/notes']);
    }),
  );
});
