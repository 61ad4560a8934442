import { afterEach, describe, expect, it, vi } from 'vitest';
import { withActions } from '../../../../src/rooms/library/actions/index.ts';
import { MessageStream } from '../../../../src/rooms/library/guests/protocol/message-stream.ts';
import type { SimTab } from '../../../../src/rooms/simulated-browser/tab.ts';
import { add, openWith } from '../../../support/sim-actions.ts';
import { visit, visitWith } from '../../../support/sim-guests.ts';
import { inTabs, type SimTabs } from '../../../support/sim-tabs.ts';

const appOf = (version: number) => ({ version, actions: { add } });
const saying = (advice: string, text: RegExp) => ({ advice, message: expect.stringMatching(text) as string });
const RELOAD = saying('reload', /\. Reload it\. If .* owner must deploy/);
const CLOSE = saying('follow-message', /(app|actions|changes)\. Close all tabs/);
const OWNER = saying(
  'ask-owner',
  /(app|actions|changes)\. A reload has not helped, so the site’s owner must deploy/,
);
const OWNER_AFTER_CLOSING = saying('ask-owner', /(app|actions|changes)\. If closing .* owner must deploy/);

/** A host that has run version 2. */
async function deployed(tabs: SimTabs) {
  const host = await openWith(tabs, appOf(2));
  await host.run('add', 'n');
  return { host, link: await host.cluster.invite({ actions: ['add'] }) };
}

afterEach(() => vi.restoreAllMocks());

describe.each(['member', 'guest'] as const)('an outdated %s', (kind) => {
  /** Loads a new page into the tab. `expectAdvice` checks its status, and the error of an action. */
  async function load(tabs: SimTabs, link: string, tab: SimTab, version: number) {
    tab.closeWithGoodbye();
    const page =
      kind === 'guest'
        ? await visitWith(tabs, link, appOf(version), tab)
        : await openWith(tabs, appOf(version), tab);
    const room = 'guest' in page ? page.guest : page.cluster;
    await tabs.sleep(5000);
    const expectAdvice = async (advice: { message: string }): Promise<void> => {
      await tabs.sleep(1000);
      expect(room.status).toMatchObject({ phase: 'ready', hasQuorum: true, ...advice });
      if ('guest' in page) expect(page.guest.status.code).toBe('version');
      await expect(page.run('add', 'n')).rejects.toMatchObject({ code: 'outdated', message: advice.message });
    };
    return { room, run: page.run, expectAdvice };
  }

  it(
    'is advised to reload once, then to ask the owner, and to reload again after the next deploy',
    inTabs(async (tabs) => {
      const { host, link } = await deployed(tabs);
      const tab = tabs.openTab();
      await (await load(tabs, link, tab, 1)).expectAdvice(RELOAD);
      await (await load(tabs, link, tab, 1)).expectAdvice(OWNER);
      const page = await load(tabs, link, tab, 1);
      await page.expectAdvice(OWNER);

      await withActions(host.cluster, appOf(3)).run('add', 'n');
      await page.expectAdvice(RELOAD);
      const updated = await load(tabs, link, tab, 3);
      expect([updated.room.status.message, await updated.run('add', 'n')]).toEqual([null, 3]);
    }),
  );

  it(
    'is advised to ask the owner immediately if a rollback has replaced its page',
    inTabs(async (tabs) => {
      const { link } = await deployed(tabs);
      const tab = tabs.openTab();
      await load(tabs, link, tab, 2);
      await (await load(tabs, link, tab, 1)).expectAdvice(OWNER);
    }),
  );

  it(
    'is advised to reload if it last reloaded before the deploy, even after reopening the room',
    inTabs(async (tabs) => {
      const { host, link } = await deployed(tabs);
      const tab = tabs.openTab();
      await load(tabs, link, tab, 2);
      const page = await load(tabs, link, tab, 2);
      await withActions(host.cluster, appOf(3)).run('add', 'n');
      await page.expectAdvice(RELOAD);

      await page.room.close();
      const { run } = await (kind === 'guest'
        ? visitWith(tabs, link, appOf(2), tab)
        : openWith(tabs, appOf(2), tab));
      await expect(run('add', 'n')).rejects.toMatchObject({ message: RELOAD.message });
    }),
  );

  it(
    'behind a service worker is advised to reload, then close all tabs, then ask the owner',
    inTabs(async (tabs) => {
      const { link } = await deployed(tabs);
      const tab = tabs.openTab();
      tab.browser.hasServiceWorker = true;
      await (await load(tabs, link, tab, 1)).expectAdvice(RELOAD);
      await (await load(tabs, link, tab, 1)).expectAdvice(CLOSE);
      // A further reload is not what it was told to do.
      await (await load(tabs, link, tab, 1)).expectAdvice(CLOSE);

      tab.closeWithGoodbye();
      const next = tabs.openTab(tab.browser);
      await (await load(tabs, link, next, 1)).expectAdvice(OWNER_AFTER_CLOSING);
      await (await load(tabs, link, next, 1)).expectAdvice(OWNER_AFTER_CLOSING);

      const updated = await load(tabs, link, next, 2);
      expect([updated.room.status.advice, await updated.run('add', 'n')]).toEqual([null, 2]);
    }),
  );

  it(
    'clears its status message after a hot reload',
    inTabs(async (tabs) => {
      const { link } = await deployed(tabs);
      const { room, expectAdvice } = await load(tabs, link, tabs.openTab(), 1);
      await expectAdvice(RELOAD);
      withActions(room, appOf(2));
      await tabs.sleep(1500);
      expect(room.status.message).toBeNull();
    }),
  );
});

it(
  'a guest is advised to ask the owner if a reload did not update its host',
  inTabs(async (tabs) => {
    const host = await openWith(tabs, appOf(1));
    const link = await host.cluster.invite({ actions: ['add'] });
    const phone = await openWith(tabs, appOf(2));
    await phone.run('add', 'n');
    const { guest, run } = await visitWith(tabs, link, appOf(2));
    const expectAdvice = async (advice: { message: string }): Promise<void> => {
      await tabs.sleep(15_000);
      expect(guest.status).toMatchObject({ code: 'older-tabs', ...advice });
      await expect(run('add', 'n')).rejects.toMatchObject({ code: 'older-tabs', message: advice.message });
    };
    phone.tab.closeWithGoodbye();
    await expectAdvice(saying('wait', /app\. One of them has to update it/));
    host.tab.closeWithGoodbye();
    await openWith(tabs, appOf(1), host.tab);
    await expectAdvice(OWNER);
  }),
);

it(
  'a guest whose protocol the hosts reject is advised to reload only once',
  inTabs(async (tabs) => {
    const { link } = await deployed(tabs);
    // oxlint-disable-next-line typescript/unbound-method -- it is called with its object
    const { send } = MessageStream.prototype;
    vi.spyOn(MessageStream.prototype, 'send').mockImplementation(function (this: unknown, message) {
      const isHello = (message as { type: string }).type === 'hello';
      send.call(this, isHello ? { ...(message as object), version: 2 } : message);
    });
    const tab = tabs.openTab();
    for (const advice of [RELOAD, OWNER]) {
      tab.closeWithGoodbye();
      const { guest } = await visit(tabs, link, tab);
      await tabs.until(() => guest.status.code === 'version');
      expect(guest.status).toMatchObject(advice);
    }
  }),
);
