import { expect, it, onTestFinished, vi } from 'vitest';
import { SharedData } from '../../../../../src/tab/data/writes/shared-data.ts';
import { GUESTS } from '../../../../../src/core/kv/reserved.ts';
import { visit } from '../../../../support/sim-guests.ts';
import { inTabs } from '../../../../support/sim-tabs.ts';

const PUPILS = { name: 'pupils', read: ['a/', 'b/'], label: 'Class' };

it(
  'concurrent and later invites with one name return the same link, provided that their options match',
  inTabs(async (tabs) => {
    const all = await tabs.openThree();
    const [a, b] = all;
    const links = await Promise.all([...all, ...all].map(({ cluster }) => cluster.invite(PUPILS)));
    links.push(await b.cluster.invite({ ...PUPILS, read: ['b/', 'a/', 'b/'], readOwn: [] }));
    expect(new Set(links).size).toBe(1);
    await expect(b.cluster.invite({ ...PUPILS, read: ['a/'], label: 'Other' })).rejects.toThrow(
      'the invitation "pupils" exists, and differs in read and label',
    );
    for (const name of ['', 1, 'x'.repeat(257)])
      await expect(b.cluster.invite({ name: name as string })).rejects.toThrow('name: expected a string');
    expect(await a.cluster.invite({ ...PUPILS, name: 'parents' })).not.toBe(links[0]);
    expect(await a.cluster.invitations()).toMatchObject([{ ...PUPILS, link: links[0] }, { name: 'parents' }]);
  }),
);

it(
  'a name can be reused after revocation or expiry, and leaves no key behind',
  inTabs(async (tabs) => {
    const [a, b] = await tabs.openThree();
    const first = await a.cluster.invite(PUPILS);
    await b.cluster.revoke(first);
    const second = await b.cluster.invite({ name: 'pupils', expiresAt: b.cluster.now() + 1000 });
    await tabs.sleep(1000);
    const third = await a.cluster.invite(PUPILS);
    expect(new Set([first, second, third]).size).toBe(3);
    expect(await b.cluster.revoke(second)).toBe(false);
    await tabs.sleep(1000);
    expect(await b.cluster.invite(PUPILS)).toBe(third);
    await b.cluster.revoke(third);
    await tabs.sleep(1000);
    expect(await a.cluster.entries({ prefix: GUESTS })).toHaveLength(1);
  }),
);

it(
  'a live view tracks invitations, their guests on any member, removals and expiry',
  inTabs(async (tabs) => {
    const [a, b] = await tabs.openThree();
    const view = b.cluster.liveInvitations();
    const shown: string[] = [];
    view.subscribe(({ loaded, invitations }) => {
      const texts = invitations.map(
        ({ name, guests, removed }) => `${name} ${guests.length} ${removed.length}`,
      );
      shown.push(loaded ? texts.join() : 'loading');
    });
    await tabs.until(() => view.getSnapshot().loaded);
    const link = await b.cluster.invite({ name: 'x', expiresAt: b.cluster.now() + 20_000 });
    expect(shown).toEqual(['loading', '', 'x 0 0']);

    const hosts = [a, b].map(({ tab }) => tabs.openTab(tab.browser));
    const guests = [];
    for (const tab of hosts) {
      const { guest } = await visit(tabs, link, tab);
      await guest.ready();
      await tabs.sleep(50);
      guests.push(guest);
      expect(shown.at(-1)).toBe(`x ${guests.length} 0`);
    }
    await a.cluster.revoke(link, { guest: guests[0]?.self.id ?? '' });
    await tabs.sleep(2000);
    expect(guests.map(({ status }) => status.code)).toEqual(['removed', null]);
    expect(view.getSnapshot().invitations).toEqual(await b.cluster.invitations());
    await guests[1]?.close();
    await tabs.sleep(20_000);
    expect(shown.slice(-3)).toEqual(['x 1 1', 'x 0 1', '']);

    const last = view.getSnapshot();
    view.close();
    await b.cluster.invite({});
    await tabs.sleep(2000);
    expect(view.getSnapshot()).toBe(last);
  }),
);

it(
  'a name that is reused right after a revocation survives the old invitation’s deletion',
  inTabs(async (tabs) => {
    const [{ cluster }] = await tabs.openThree();
    let link = await cluster.invite(PUPILS);
    for (let round = 0; round < 20; round += 1) {
      const other = await cluster.invite({ name: 'other' });
      await Promise.all([cluster.revoke(other), tabs.sleep(round).then(() => cluster.revoke(link))]);
      link = await cluster.invite(PUPILS);
      await tabs.sleep(200);
      expect(await cluster.invite(PUPILS)).toBe(link);
    }
    expect(await cluster.entries({ prefix: GUESTS })).toHaveLength(3);
  }),
);

it(
  'a member finds a named invitation that is not yet in its mirror',
  inTabs(async (tabs) => {
    const { tab, cluster } = await tabs.open();
    const link = await cluster.invite(PUPILS);
    tab.crash();
    expect(await (await tabs.open(tab)).cluster.invite(PUPILS)).toBe(link);
  }),
);

it(
  'invite and revoke do not read other invitations, whose objects keep their identity in a view',
  inTabs(async (tabs) => {
    const { cluster } = await tabs.open();
    const view = cluster.liveInvitations();
    await cluster.invite({ label: 'bystander' });
    await tabs.sleep(1000);
    const [bystander] = view.getSnapshot().invitations;
    const reads = vi.spyOn(SharedData.prototype, 'items');
    onTestFinished(() => reads.mockRestore());
    await cluster.invite(PUPILS);
    await cluster.revoke(await cluster.invite(PUPILS));
    await tabs.sleep(1000);
    expect(JSON.stringify(reads.mock.settledResults)).toContain('pupils');
    expect(JSON.stringify(reads.mock.settledResults)).not.toContain('bystander');
    expect(view.getSnapshot().invitations).toHaveLength(1);
    expect(view.getSnapshot().invitations[0]).toBe(bystander);
  }),
);
