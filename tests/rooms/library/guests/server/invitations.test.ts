import { describe, expect, it, vi } from 'vitest';
import { ClusterError, isGuestLink, type InviteOptions } from '../../../../../src/rooms/library/index.ts';
import { OperationCalls } from '../../../../../src/tab/supervisor/operation-calls.ts';
import { Topics } from '../../../../../src/tab/supervisor/topics.ts';
import { add, openWith, threeWith, type Tx } from '../../../../support/sim-actions.ts';
import { FORBIDDEN, rawGuest, visit, visitWith } from '../../../../support/sim-guests.ts';
import { inTabs } from '../../../../support/sim-tabs.ts';

const APP = {
  version: 1,
  actions: {
    add,
    later(tx: Tx) {
      tx.schedule('note', { action: 'note', at: tx.now + 5000 });
    },
    note: (tx: Tx) => tx.put('note', [tx.caller, tx.invitation?.label]),
  },
};
const RIGHTS = { read: [''], actions: ['add', 'later'] };
const BAD_LINK = { code: 'bad-invitation', outcome: 'failed' };

describe('invitations', () => {
  it(
    'can be created concurrently on several members, and each member lists them with their guests',
    inTabs(async (tabs) => {
      const [a, b, c] = await threeWith(tabs, () => APP);
      expect(await a.cluster.invitations()).toEqual([]);
      const links = await Promise.all([a, b, c].map(({ cluster }) => cluster.invite({})));
      const expiresAt = a.cluster.now() + 60_000;
      const link = await c.cluster.invite({ read: ['a', 'a'], channels: ['c'], label: '', expiresAt });
      expect(link).toMatch(/^#g=[\w-]{87}$/);
      for (const each of links) await visitWith(tabs, each, APP);
      const { guest, tab } = await visitWith(tabs, link, APP);
      const second = await visitWith(tabs, link, APP, tabs.openTab(tab.browser));
      await tabs.sleep(100);
      for (const { cluster } of [a, b, c]) {
        const all = await cluster.invitations();
        expect(
          all
            .slice(0, 3)
            .map((each) => each.link)
            .sort(),
        ).toEqual(links.sort());
        expect(all[3]).toEqual({
          id: guest.status.invitation?.id,
          name: null,
          read: ['a'],
          readOwn: [],
          actions: [],
          channels: ['c'],
          presence: [],
          label: '',
          expiresAt,
          link,
          guests: [{ id: guest.self.id, tabs: 2 }],
          removed: [],
        });
      }
      second.tab.closeWithGoodbye();
      await tabs.sleep(100);
      for (const { cluster } of [a, b, c])
        expect((await cluster.invitations())[3]?.guests).toEqual([{ id: guest.self.id, tabs: 1 }]);
      tab.close();
      await tabs.sleep(9000);
      for (const { cluster } of [a, b, c]) expect((await cluster.invitations())[3]?.guests).toEqual([]);
      expect(await a.cluster.entries()).toEqual([]);
    }),
  );

  it(
    'keep listing a guest that stays for minutes, using one message every ten seconds',
    inTabs(async (tabs) => {
      const members = await tabs.openThree();
      const { guest } = await visit(tabs, await members[0].cluster.invite({}));
      await tabs.sleep(20_000);
      const broadcast = vi.spyOn(Topics.prototype, 'broadcast');
      await tabs.sleep(100_000);
      const lists = broadcast.mock.calls.filter(([topic]) => topic === 'guests');
      broadcast.mockRestore();
      expect(lists.length).toBeLessThanOrEqual(11);
      for (const { cluster } of members)
        expect(await cluster.invitations()).toMatchObject([{ guests: [{ id: guest.self.id, tabs: 1 }] }]);
    }),
  );

  it(
    'send no messages after their guests have left, and need no watch until first used',
    inTabs(async (tabs) => {
      const post = vi.spyOn(OperationCalls.prototype, 'post');
      const [a, b] = await tabs.openThree();
      const watches = post.mock.calls.filter(([{ type }]) => type === 'watch');
      post.mockRestore();
      expect(watches).toEqual([]);
      const { guest } = await visit(tabs, await a.cluster.invite({}));
      await tabs.sleep(20_000);
      await guest.close();
      await tabs.sleep(3000);
      expect(await b.cluster.invitations()).toMatchObject([{ guests: [] }]);
      const broadcast = vi.spyOn(Topics.prototype, 'broadcast');
      await tabs.sleep(20_000);
      // A visitor that is not admitted makes the member review its list.
      await rawGuest(tabs, await a.cluster.invite({}), null);
      await tabs.sleep(20_000);
      const lists = broadcast.mock.calls.filter(([topic]) => topic === 'guests');
      broadcast.mockRestore();
      expect(lists).toEqual([]);
    }),
  );

  it(
    'survive a reload and `startAnew` with their guests’ views, but are not in a default backup',
    inTabs(async (tabs) => {
      const [a, b, c] = await threeWith(tabs, () => APP);
      const link = await a.cluster.invite(RIGHTS);
      const { guest, run } = await visitWith(tabs, link, APP);
      const view = guest.live({ key: 'n' });
      await run('add', 'n');
      await tabs.sleep(500);
      for (const { tab } of [a, c]) tab.close();
      await tabs.until(() => guest.status.phase === 'no-quorum');
      await expect(guest.get('n')).rejects.toMatchObject({
        code: 'no-leader',
        message: expect.stringContaining('Too few') as string,
      });
      await b.cluster.startAnew();
      expect(await run('add', 'n')).toBe(2);
      b.tab.closeWithGoodbye();
      await tabs.until(() => guest.status.phase === 'waiting');
      expect(guest.status).toMatchObject({
        message: 'No host has this room open. Waiting for one.',
        hasQuorum: false,
        path: null,
      });
      const waiting = run('add', 'n');
      const { cluster } = await openWith(tabs, APP, b.tab);
      expect(await waiting).toBe(3);
      expect(view.getSnapshot().entries).toMatchObject([{ value: 3 }]);

      const moved = await tabs
        .openTab()
        .createCluster({ app: 'test', signaling: '/signaling', from: await cluster.export() });
      expect(await moved.invitations()).toEqual([]);
      await expect(moved.revoke(link)).rejects.toMatchObject(BAD_LINK);
      await moved.invite({});
      await expect(moved.revoke(link)).rejects.toMatchObject(BAD_LINK);
    }),
  );

  it(
    'expire, and are deleted when the next invitation is created',
    inTabs(async (tabs) => {
      const { cluster } = await openWith(tabs, APP);
      const expiresAt = cluster.now() + 10_000;
      const link = await cluster.invite({ expiresAt });
      const lasting = await cluster.invite({});
      const { guest } = await visitWith(tabs, link, APP);
      await tabs.until(() => guest.status.phase !== 'ready');
      expect(Math.floor((cluster.now() - expiresAt) / 1100)).toBe(0);
      await tabs.until(() => guest.status.phase === 'revoked');
      expect(await cluster.invitations()).toMatchObject([{ link: lasting }]);
      await cluster.invite({});
      expect([await cluster.revoke(link), await cluster.revoke(lasting)]).toEqual([false, true]);
    }),
  );

  it(
    'can be revoked for one guest, which stays locked out after a reload although its timer still fires',
    inTabs(async (tabs) => {
      const host = await openWith(tabs, APP);
      const link = await host.cluster.invite({ ...RIGHTS, label: 'Row 1', presence: ['people'] });
      const one = await visitWith(tabs, link, APP);
      const two = await visitWith(tabs, link, APP);
      const { id } = one.guest.self;
      await one.guest.presence('people').set(1);
      await one.run('later');
      expect(await host.cluster.revoke(one.guest.status.invitation?.id ?? '', { guest: id })).toBe(true);
      expect(await host.cluster.invitations()).toMatchObject([
        { guests: [{ id: two.guest.self.id }], removed: [id] },
      ]);
      await expect(one.run('add', 'n')).rejects.toMatchObject({ code: 'forbidden' });
      expect(await host.cluster.entries({ prefix: 'people/' })).toEqual([]);
      one.tab.crash();
      const { guest } = await visit(tabs, link, one.tab);
      expect(guest.self.id).toBe(id);
      await expect(guest.ready()).rejects.toMatchObject(FORBIDDEN);
      expect(await two.run('add', 'n')).toBe(1);
      await tabs.sleep(5000);
      expect(await host.valueOf('note')).toEqual([id, 'Row 1']);
      expect((await visitWith(tabs, await host.cluster.invite({}), APP, one.tab)).guest.self.id).toBe(id);
    }),
  );

  it(
    'reject bad arguments, and change nothing',
    inTabs(async (tabs) => {
      const { cluster } = await openWith(tabs, APP);
      const link = await cluster.invite({
        read: Array.from({ length: 100 }, (_, at) => `${at}`),
        label: 'x'.repeat(1000),
      });
      const bad: [unknown, string][] = [
        [undefined, 'expected an object'],
        [{ write: [] }, '"write"'],
        [{ read: 'public/' }, 'read: expected a list'],
        [{ read: ['\ufffftabraft/'] }, 'read: expected'],
        [{ presence: ['\ufffftabraft'] }, 'presence: expected'],
        [{ actions: [''] }, 'actions: expected'],
        [{ channels: ['x'.repeat(129)] }, 'channels: expected'],
        [{ actions: Array.from({ length: 101 }, (_, at) => `${at}`) }, 'at most 100'],
        [{ read: Array.from({ length: 100 }, (_, at) => `${at}`.repeat(500)) }, 'too long'],
        [{ label: 1 }, 'label: expected'],
        [{ label: 'x'.repeat(1001) }, 'label: expected'],
        [{ expiresAt: new Date(cluster.now() + 1000) }, 'expiresAt'],
        [{ expiresAt: cluster.now() / 1000 + 3600 }, 'in milliseconds'],
        [{ timeoutMs: 0 }, 'timeoutMs'],
      ];
      for (const [options, message] of bad)
        await expect(cluster.invite(options as InviteOptions)).rejects.toMatchObject({
          code: 'invalid',
          message: expect.stringContaining(message) as string,
        });
      for (const options of [{ guest: cluster.self.id }, { guest: undefined }, { guests: [] }])
        await expect(cluster.revoke(link, options as never)).rejects.toMatchObject({ code: 'invalid' });
      await expect(cluster.revoke(undefined as never)).rejects.toMatchObject({ code: 'invalid' });
      await expect(cluster.invitations({ limit: 1 } as never)).rejects.toMatchObject({ code: 'invalid' });
      for (const text of ['', cluster.invitation, link.slice(0, -1)])
        await expect(cluster.revoke(text)).rejects.toMatchObject(BAD_LINK);
      expect(await cluster.invitations()).toHaveLength(1);
    }),
  );
});

describe('a guest’s link', () => {
  it(
    'opens even when embedded in a URL or punctuation, and only with openGuest',
    inTabs(async (tabs) => {
      const { cluster } = await openWith(tabs, APP);
      const link = await cluster.invite({});
      const value = link.slice(3);
      for (const text of [
        `https://a.test/?g=1${link}`,
        ` ${link}).\n`,
        `#/lot/7${link}`,
        `#/?g=${value}&x=1`,
        `#g%3D${value}`,
      ]) {
        expect(isGuestLink(text)).toBe(true);
        await (await visit(tabs, text)).guest.ready();
      }
      const says = (message: string) => ({
        ...BAD_LINK,
        message: expect.stringContaining(message) as string,
      });
      await expect(tabs.openTab().openCluster({ app: 'test', invitation: link })).rejects.toMatchObject(
        says('openGuest'),
      );
      for (const text of [cluster.invitation, cluster.invitation + link]) {
        expect(isGuestLink(text)).toBe(false);
        await expect(visit(tabs, text)).rejects.toMatchObject(says('openCluster'));
      }
      for (const text of [link.slice(0, -1), `${link}x`])
        await expect(visit(tabs, text)).rejects.toMatchObject(says('damaged'));
      for (const text of ['', '#g=7'])
        await expect(visit(tabs, text)).rejects.toMatchObject(says('not a guest link'));
      await expect(visit(tabs, undefined as never)).rejects.toThrow(TypeError);
      expect(isGuestLink(undefined as never)).toBe(false);
      const { guest } = await visit(tabs, link.slice(0, -22) + 'A'.repeat(22));
      await expect(guest.ready()).rejects.toMatchObject(FORBIDDEN);
    }),
  );
});

it('instanceof matches errors from another copy of ClusterError, but not for its subclasses', () => {
  const foreign = Object.create({ [Symbol.for('tabraft/ClusterError')]: true }) as unknown;
  class Own extends ClusterError {}
  const own = new Own('closed', 'failed', '');
  expect([foreign, own, new Error(), null].map((each) => each instanceof ClusterError)).toEqual([
    true,
    true,
    false,
    false,
  ]);
  expect([foreign, own].map((each) => each instanceof Own)).toEqual([false, true]);
});

it(
  'an invitation’s guests are sorted by id',
  inTabs(async (tabs) => {
    const { cluster } = await tabs.open();
    const link = await cluster.invite({});
    const all = await Promise.all(Array.from({ length: 8 }, () => visit(tabs, link)));
    await Promise.all(all.map(({ guest }) => guest.ready()));
    const ids = all.map(({ guest }) => guest.self.id).sort();
    expect((await cluster.invitations())[0]?.guests.map(({ id }) => id)).toEqual(ids);
  }),
);

it(
  'the guest list drops an unresponsive member’s guests within 35 seconds',
  inTabs(async (tabs) => {
    const [a, b] = await tabs.openThree();
    const link = await a.cluster.invite({});
    const { guest } = await visit(tabs, link, tabs.openTab(b.tab.browser));
    const listed = async () => (await a.cluster.invitations())[0]?.guests.length;
    await guest.ready();
    await tabs.sleep(12_000);
    expect([guest.status.path, await listed()]).toEqual(['local', 1]);
    const broadcast = vi.spyOn(Topics.prototype, 'broadcast').mockImplementation(() => undefined);
    await tabs.sleep(20_000);
    expect(await listed()).toBe(1);
    await tabs.sleep(16_000);
    expect(await listed()).toBe(0);
    broadcast.mockRestore();
    await tabs.sleep(11_000);
    expect(await listed()).toBe(1);
  }),
);

it.each(['close', 'leave'] as const)('%s() waits for a pending revocation and invitation', (end) =>
  inTabs(async (tabs) => {
    const [other, { cluster }] = await tabs.gather('ab');
    const link = await cluster.invite({ read: [''] });
    await Promise.all([cluster.revoke(link), cluster.invite({ name: 'new', read: [''] }), cluster[end]()]);
    expect(await other.cluster.invitations()).toMatchObject([{ name: 'new' }]);
  })(),
);
