import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { MessageStream } from '../../../../../src/rooms/library/guests/protocol/message-stream.ts';
import { GuestServer } from '../../../../../src/rooms/library/guests/server/guest-server.ts';
import { Forks } from '../../../../../src/rooms/library/successors/forks.ts';
import { patch } from '../../../../sim/scenarios/tabs/patch.ts';
import { add, openWith, threeWith } from '../../../../support/sim-actions.ts';
import { visit, visitWith } from '../../../../support/sim-guests.ts';
import { inTabs, type SimTabs } from '../../../../support/sim-tabs.ts';

const APP = { version: 1, actions: { add } };
const RIGHTS = { read: ['n'], actions: ['add'] };
const FORKED = {
  phase: 'ready',
  code: 'forked',
  message: expect.stringContaining('two different') as string,
};
const DAY_MS = 24 * 3_600_000;

type Member = Awaited<ReturnType<typeof openWith<typeof APP.actions>>>;
type Visitor = Awaited<ReturnType<typeof visitWith<typeof APP.actions>>>;

/** The two voters that have the majority are closed, and the phone has started anew. */
async function startAnew(tabs: SimTabs) {
  const [laptop, desktop, phone] = await threeWith(tabs, () => APP);
  const { invitation } = tabs;
  const link = await laptop.cluster.invite(RIGHTS);
  await tabs.sleep(1000);
  for (const { tab } of [laptop, desktop]) tab.crash();
  await tabs.sleep(10_000);
  await phone.cluster.startAnew();
  const reopen = ({ tab }: Member): Promise<Member> => {
    tabs.invitation = invitation;
    return openWith(tabs, APP, tab);
  };
  const reopenOld = async (): Promise<[Member, Member]> => {
    const both: [Member, Member] = [await reopen(laptop), await reopen(desktop)];
    await tabs.sleep(20_000);
    return both;
  };
  return { laptop, phone, link, reopen, reopenOld };
}

function crowd(tabs: SimTabs, link: string): Promise<Visitor[]> {
  return Promise.all(Array.from({ length: 5 }, () => visitWith(tabs, link, APP)));
}

function addAll(guests: readonly Visitor[]): Promise<unknown> {
  return Promise.all(guests.map(({ run }) => run('add', 'n')));
}

afterEach(() => vi.restoreAllMocks());

describe('a forked room', () => {
  it(
    'redirects all guests from its leader and follower to the open successor, even the next day',
    inTabs(async (tabs) => {
      const { phone, link, reopen, reopenOld } = await startAnew(tabs);
      const early = await crowd(tabs, link);
      for (const { guest } of early) expect(guest.status.code).toBeNull();
      const old = await reopenOld();
      const guests = [...early, ...(await crowd(tabs, link))];
      await addAll(guests);
      expect([await phone.valueOf('n'), await old[0].valueOf('n')]).toEqual([10, undefined]);
      for (const { guest } of guests) expect(guest.status).toMatchObject(FORKED);

      for (const { tab } of [phone, ...old]) {
        tab.closeWithGoodbye();
        tab.browser.epochMs += DAY_MS;
      }
      await reopenOld();
      const nextDay = await reopen(phone);
      await tabs.sleep(10_000);
      await addAll(guests);
      expect(await nextDay.valueOf('n')).toBe(20);
    }),
  );

  it(
    'serves guests with a warning while the successor is closed, and their views follow each switch',
    inTabs(async (tabs) => {
      const { phone, link, reopen, reopenOld } = await startAnew(tabs);
      await reopenOld();
      const { guest, run, live } = await visitWith(tabs, link, APP);
      const view = live({ key: 'n' });
      await run('add', 'n', 100);
      phone.tab.closeWithGoodbye();
      expect(await run('add', 'n')).toBe(1);
      expect(view.getSnapshot().entries).toMatchObject([{ value: 1 }]);
      expect(guest.status).toMatchObject(FORKED);
      await reopen(phone);
      await tabs.sleep(10_000);
      expect(view.getSnapshot().entries).toMatchObject([{ value: 100 }]);
      expect(await run('add', 'n')).toBe(101);
    }),
  );

  it(
    'serves a link on the only side that has it, and does not report it as revoked on the other',
    inTabs(async (tabs) => {
      const { phone, reopenOld } = await startAnew(tabs);
      const [old] = await reopenOld();
      const oldLink = await old.cluster.invite(RIGHTS);
      const newLink = await phone.cluster.invite(RIGHTS);
      const oldGuests = await crowd(tabs, oldLink);
      const newGuests = await crowd(tabs, newLink);
      await tabs.sleep(20_000);
      await addAll([...oldGuests, ...newGuests]);
      expect([await old.valueOf('n'), await phone.valueOf('n')]).toEqual([5, 5]);

      phone.tab.closeWithGoodbye();
      await old.cluster.revoke(oldLink);
      const { guest: late } = await visit(tabs, newLink);
      await tabs.sleep(10_000);
      expect(late.status).toMatchObject({ phase: 'waiting', code: 'other-copy' });
      for (const { guest } of oldGuests) expect(guest.status.code).toBe('revoked');
    }),
  );

  it(
    'keeps guests on the successor even if members do not report the fork to them',
    inTabs(async (tabs) => {
      vi.spyOn(GuestServer.prototype, 'setProblems').mockReturnValue();
      vi.spyOn(Forks.prototype, 'sendsGuestsOn').mockReturnValue(false);
      const { phone, link, reopenOld } = await startAnew(tabs);
      const guests = await crowd(tabs, link);
      await reopenOld();
      await addAll(guests);
      expect(await phone.valueOf('n')).toBe(5);
    }),
  );

  it(
    'does not mix two histories in a view when both sides have the same history id',
    inTabs(async (tabs) => {
      const giveOneName = patch(MessageStream.prototype, 'send', (send) => (message) => {
        send(
          message instanceof Object && 'history' in message
            ? Object.assign({}, message, { history: 'same' })
            : message,
        );
      });
      onTestFinished(giveOneName());
      const { phone, link, reopenOld } = await startAnew(tabs);
      const [old] = await reopenOld();
      await old.cluster.put('n/old', 1);
      await phone.cluster.put('n/new', 1);
      const view = (await visit(tabs, link)).guest.live({ prefix: 'n/' });
      await tabs.sleep(5000);
      expect(view.getSnapshot().entries).toMatchObject([{ key: 'n/new' }]);
      phone.tab.closeWithGoodbye();
      await tabs.sleep(10_000);
      expect(view.getSnapshot().entries).toMatchObject([{ key: 'n/old' }]);
    }),
  );

  it(
    'finds the successor again after all sockets were cut',
    inTabs(async (tabs) => {
      const { phone, link, reopenOld } = await startAnew(tabs);
      await reopenOld();
      for (const socket of [...tabs.links.sockets]) socket.end();
      await tabs.sleep(20_000);
      await addAll(await crowd(tabs, link));
      expect(await phone.valueOf('n')).toBe(5);
    }),
  );

  it(
    'serves a guest in its own browser once the signaling server is down',
    inTabs(async (tabs) => {
      const { link, reopenOld } = await startAnew(tabs);
      const [old] = await reopenOld();
      tabs.links.paths.isServerDown = true;
      const { guest } = await visitWith(tabs, link, APP, tabs.openTab(old.tab.browser));
      expect(guest.status).toMatchObject({ ...FORKED, path: 'local' });
    }),
  );

  it(
    'redirects guests to a successor in the same browser without a server',
    inTabs(async (tabs) => {
      const [laptop, phone, sibling] = await tabs.gather('abb');
      const link = await laptop.cluster.invite(RIGHTS);
      await tabs.sleep(1000);
      laptop.tab.closeWithGoodbye();
      await tabs.sleep(10_000);
      await phone.cluster.startAnew();
      await tabs.open(laptop.tab);
      await tabs.sleep(10_000);
      tabs.links.paths.isServerDown = true;
      await tabs.sleep(10_000);
      for (let count = 0; count < 5; count += 1)
        await visitWith(tabs, link, APP, tabs.openTab(phone.tab.browser));
      expect(await phone.cluster.diagnose()).toMatchObject({ guests: { servedTabs: 5 } });
      phone.tab.closeWithGoodbye();
      await tabs.sleep(10_000);
      expect(await sibling.cluster.diagnose()).toMatchObject({ guests: { servedTabs: 5 } });
    }),
  );

  it(
    'stops warning once the old host has joined the successor',
    inTabs(async (tabs) => {
      const [laptop, phone] = await tabs.gather('ab');
      const { guest } = await visit(tabs, await laptop.cluster.invite(RIGHTS));
      await tabs.sleep(1000);
      laptop.tab.closeWithGoodbye();
      await tabs.sleep(10_000);
      await phone.cluster.startAnew();
      const { cluster } = await tabs.open(laptop.tab);
      await tabs.sleep(10_000);
      expect(guest.status).toMatchObject(FORKED);
      await cluster.startAnew();
      await tabs.sleep(5000);
      expect(guest.status).toMatchObject({ phase: 'ready', code: null, message: null });
    }),
  );

  it(
    'warns the guests of two successors',
    inTabs(async (tabs) => {
      const { laptop, link, reopen } = await startAnew(tabs);
      const twin = await reopen(laptop);
      await tabs.sleep(10_000);
      await twin.cluster.startAnew({ successor: 'ignore' });
      await tabs.sleep(10_000);
      for (const { guest } of await crowd(tabs, link)) expect(guest.status).toMatchObject(FORKED);
    }),
  );
});
