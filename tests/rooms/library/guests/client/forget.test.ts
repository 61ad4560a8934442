import { expect, it } from 'vitest';
import { withActions, type ActionScope } from '../../../../../src/rooms/library/actions/index.ts';
import { visit } from '../../../../support/sim-guests.ts';
import { inTabs, type SimTabs } from '../../../../support/sim-tabs.ts';

const RULES = {
  version: 1,
  actions: { answer: (tx: ActionScope<unknown>, text: string) => tx.put(`answers/${tx.caller}`, text) },
};

async function openRoom(tabs: SimTabs) {
  const room = await tabs
    .openTab()
    .openCluster<unknown>({ app: 'test', signaling: '/signaling', codec: 'json' });
  withActions(room, RULES);
  const invite = () => room.invite({ readOwn: ['answers/'], actions: ['answer'] });
  return { room, links: [await invite(), await invite()] as const };
}

async function answer(tabs: SimTabs, link: string, text: string, tab = tabs.openTab()) {
  const { guest } = await visit(tabs, link, tab, { cache: true });
  const view = guest.live({ key: `answers/${guest.self.id}`, predict: true });
  await withActions(guest, RULES).run('answer', text);
  await tabs.sleep(1000);
  expect(view.getSnapshot()).toMatchObject({ pending: false, entries: [{ value: text }] });
  return { tab, guest };
}

it(
  'forget() closes the guest in all tabs, and leaves no data for the next user',
  inTabs(async (tabs) => {
    const { room, links } = await openRoom(tabs);
    const first = await answer(tabs, links[0], 'private');
    const { browser } = first.tab;
    const revoked = await answer(tabs, links[1], 'private', tabs.openTab(browser));
    const closed = await answer(
      tabs,
      await room.invite({ readOwn: ['answers/'], actions: ['answer'] }),
      'private',
      tabs.openTab(browser),
    );
    await closed.guest.close();
    await room.revoke(links[1]);
    await tabs.until(() => revoked.guest.status.phase === 'revoked');

    await first.guest.forget();
    expect([first.guest.status.phase, browser.localStorage.size]).toEqual(['closed', 0]);
    await tabs.until(() => revoked.guest.status.phase === 'closed');
    await tabs.sleep(1000);
    expect([browser.localStorage.size, browser.deletionListeners.size]).toEqual([0, 0]);

    const next = await answer(tabs, links[0], 'of the next', first.tab);
    await expect(next.guest.get(`answers/${first.guest.self.id}`)).rejects.toMatchObject({
      code: 'forbidden',
    });
    const answers = await room.entries({ prefix: 'answers/' });
    expect(answers.map(({ value }) => value).sort()).toEqual(['of the next', 'private']);
  }),
);

it(
  'forget() works after close(), and also signs out of the app’s other rooms',
  inTabs(async (tabs) => {
    const one = await openRoom(tabs);
    const other = await openRoom(tabs);
    const { tab, guest } = await answer(tabs, one.links[0], 'erased');
    const elsewhere = await answer(tabs, other.links[0], 'also erased', tabs.openTab(tab.browser));
    await guest.close();
    await guest.forget();
    await tabs.sleep(1000);
    const stored = [...tab.browser.localStorage.values()].join();
    expect(stored).toBe('');
    expect(elsewhere.guest.status.phase).toBe('closed');
  }),
);

it(
  'a tab that was frozen during sign-out closes, and does not erase the next user’s id',
  inTabs(async (tabs) => {
    const { links } = await openRoom(tabs);
    const { tab, guest } = await answer(tabs, links[0], 'private');
    const frozen = await visit(tabs, links[0], tabs.openTab(tab.browser));
    const resume = frozen.tab.freeze();
    await guest.forget();
    const next = await answer(tabs, links[1], 'of the next', tab);
    resume();
    await tabs.until(() => frozen.guest.status.phase === 'closed');
    await tabs.sleep(100);
    tab.browser.localStorage.clear();
    expect((await visit(tabs, links[1], tabs.openTab(tab.browser))).guest.self).toEqual(next.guest.self);
    expect(next.guest.status.phase).toBe('ready');
  }),
);
