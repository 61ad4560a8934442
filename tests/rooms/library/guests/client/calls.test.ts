import { describe, expect, it } from 'vitest';
import { withActions } from '../../../../../src/rooms/library/actions/index.ts';
import type { ChannelMessage, LiveView } from '../../../../../src/tab/api/types.ts';
import { add, openWith, threeWith, type Tx } from '../../../../support/sim-actions.ts';
import { FORBIDDEN, visit, visitWith } from '../../../../support/sim-guests.ts';
import { inTabs } from '../../../../support/sim-tabs.ts';

const APP = {
  version: 1,
  actions: {
    add,
    who: (tx: Tx) => [tx.caller, tx.invitation],
    async seal(tx: Tx) {
      await add(tx, 'secret/bids');
      await add(tx, 'public/bids');
    },
  },
};
const valuesOf = (view: LiveView<unknown>) => view.getSnapshot().entries.map(({ value }) => value);

describe('a guest', () => {
  it(
    'reads and watches its prefixes, and nothing else',
    inTabs(async (tabs) => {
      const [, { cluster }] = await threeWith(tabs, () => APP);
      await cluster.put('secret/a', 'hidden');
      const { guest } = await visit(tabs, await cluster.invite({ read: ['public/'], label: 'Row 1' }));
      const early = guest.get('secret/a').catch((error: unknown) => error);
      const forbidden = guest.live({ prefix: '' });
      const view = guest.live({ prefix: 'public/' });
      expect(guest.now()).toBe(0);
      await guest.ready();
      expect(guest.status).toMatchObject({
        phase: 'ready',
        message: null,
        hasQuorum: true,
        invitation: { label: 'Row 1', read: ['public/'] },
      });
      expect(Math.abs(guest.now() - cluster.now())).toBeLessThan(100);

      const { revision } = await cluster.put('public/a', 1);
      expect(await guest.get('public/a')).toMatchObject({ value: 1, revision });
      expect(await Promise.all(['a', 'b', 'a'].map((name) => guest.get(`public/${name}`)))).toMatchObject([
        { value: 1 },
        null,
        { value: 1 },
      ]);
      await cluster.put('public/b', 2);
      expect(await guest.entries({ prefix: 'public/', reverse: true, limit: 1 })).toMatchObject([
        { value: 2 },
      ]);
      await tabs.until(() => valuesOf(view).length === 2);
      expect((await guest.watch({ prefix: 'public/', from: revision + 1 }).next()).value).toMatchObject({
        key: 'public/b',
      });

      expect(await early).toMatchObject(FORBIDDEN);
      expect(forbidden.getSnapshot()).toMatchObject({ entries: [], error: FORBIDDEN });
      await expect(guest.get('public')).rejects.toMatchObject(FORBIDDEN);
      await expect(guest.entries()).rejects.toMatchObject(FORBIDDEN);
      await expect(guest.entries({ from: 'public/', to: 'secret0' })).rejects.toMatchObject(FORBIDDEN);
      await expect(guest.watch({ key: 'secret/a' }).next()).rejects.toMatchObject(FORBIDDEN);
    }),
  );

  it(
    'runs its actions in order, including those called before its permissions loaded',
    inTabs(async (tabs) => {
      const [host] = await threeWith(tabs, () => APP);
      const link = await host.cluster.invite({ actions: ['add', 'who'], label: 'Bidders' });
      const { guest } = await visit(tabs, link);
      const { run } = withActions(guest, APP);
      const results = await Promise.allSettled([run('add', 'n'), run('seal'), run('add', 'n', 10)]);
      expect(results).toMatchObject([{ value: 1 }, { reason: FORBIDDEN }, { value: 11 }]);
      await expect(run('seal')).rejects.toMatchObject(FORBIDDEN);
      const [{ id } = { id: '' }] = await host.cluster.invitations();
      expect(await run('who')).toEqual([guest.self.id, { id, label: 'Bidders' }]);
      expect(await host.run('who')).toEqual([host.cluster.self.id, null]);
      expect(await host.valueOf('secret/bids')).toBeUndefined();
    }),
  );

  it(
    'predicts an action only if it has permission for the keys that the action reads',
    inTabs(async (tabs) => {
      const host = await openWith(tabs, APP);
      const link = await host.cluster.invite({ read: ['public/'], actions: ['add', 'seal'] });
      const { run, live } = await visitWith(tabs, link, APP);
      const view = live({ prefix: 'public/' });
      const hidden = live({ prefix: 'secret/' });
      await tabs.until(() => view.getSnapshot().loaded);
      const shown: unknown[] = [];
      view.subscribe(({ entries, pending }) => shown.push([entries.map(({ value }) => value), pending]));
      await run('add', 'public/bids');
      await run('seal');
      expect(shown).toEqual([
        [[], false],
        [[1], true],
        [[1], false],
        [[2], false],
      ]);
      expect(hidden.getSnapshot().error).toMatchObject(FORBIDDEN);
    }),
  );

  it(
    'shares presences and channels with members and other guests',
    inTabs(async (tabs) => {
      const members = await threeWith(tabs, () => APP);
      const { cluster } = members[2];
      const link = await cluster.invite({ presence: ['people'], channels: ['cursor'] });
      const one = await visitWith(tabs, link, APP);
      const two = await visitWith(tabs, link, APP);
      const all = [...members.map((each) => each.cluster), one.guest, two.guest];
      await cluster.put('people/notes/a', 'hidden');
      const people = one.guest.presence('people');
      await Promise.all([
        people.set('one'),
        cluster.presence('people').set('host'),
        two.guest.presence('people').set('two'),
      ]);
      expect(valuesOf(people)).toContain('one');
      expect(people.key.startsWith(`people/${one.guest.self.id}`)).toBe(true);
      await tabs.until(() => valuesOf(people).length === 3);
      await two.guest.close();
      await tabs.until(() => valuesOf(people).length === 2);
      expect(valuesOf(people).sort()).toEqual(['host', 'one']);
      await expect(one.guest.presence('staff').set('one')).rejects.toMatchObject(FORBIDDEN);

      const heard = all.slice(0, 4).map((each) => {
        const messages: ChannelMessage<unknown>[] = [];
        each.channel('cursor').subscribe((message) => messages.push(message));
        return messages;
      });
      expect(one.guest.channel('cursor').send(1)).toBe(true);
      await tabs.sleep(500);
      for (const { cluster: each } of members) each.channel('cursor').send(2);
      await tabs.sleep(500);
      expect(heard.map((messages) => messages.map(({ value }) => value).join(''))).toEqual([
        '122',
        '122',
        '122',
        '222',
      ]);
      expect(heard[0]?.[0]?.from).toBe(one.guest.self.id);
      expect(() => one.guest.channel('staff').send(1)).toThrow('does not cover the channel "staff"');
    }),
  );

  it(
    'moves to another member without losing or repeating an action',
    inTabs(async (tabs) => {
      const members = await threeWith(tabs, () => APP);
      const link = await members[0].cluster.invite({ read: ['n'], actions: ['add'], presence: ['people'] });
      const guests = await Promise.all(Array.from({ length: 9 }, () => visitWith(tabs, link, APP)));
      const views = guests.map(({ guest }) => guest.live({ key: 'n' }));
      await Promise.all(guests.map(({ guest }) => guest.presence('people').set(1)));
      const counting = guests.map(async ({ run }) => {
        for (let count = 0; count < 20; count += 1) await run('add', 'n');
      });
      await tabs.sleep(200);
      members[0].tab.close();
      await Promise.all(counting);
      expect(await members[1].valueOf('n')).toBe(180);
      await tabs.until(() => views.every((view) => valuesOf(view)[0] === 180));
      await tabs.sleep(30_000);
      expect(await members[1].cluster.entries({ prefix: 'people/' })).toHaveLength(9);
      expect((await members[2].cluster.invitations())[0]?.guests).toHaveLength(9);
    }),
  );

  it(
    'loses access once its invitation is revoked',
    inTabs(async (tabs) => {
      const [host, other] = await threeWith(tabs, () => APP);
      const link = await host.cluster.invite({ read: [''], actions: ['add'] });
      const { guest, run } = await visitWith(tabs, link, APP);
      const view = guest.live({ prefix: '' });
      await run('add', 'n');
      await tabs.until(() => valuesOf(view).length === 1);
      expect(await other.cluster.revoke(link)).toBe(true);
      const late = run('add', 'n').catch((error: unknown) => error);
      await host.cluster.put('later', 1);
      await tabs.until(() => guest.status.phase === 'revoked');
      expect(await late).toMatchObject({ code: 'forbidden' });
      expect(view.getSnapshot()).toMatchObject({ entries: [{ key: 'n' }], error: FORBIDDEN });
      await expect(guest.ready()).rejects.toMatchObject(FORBIDDEN);
      expect(await host.valueOf('n')).toBe(1);
      expect(await host.cluster.revoke(link)).toBe(false);
      expect(await host.cluster.invitations()).toEqual([]);
    }),
  );
});
