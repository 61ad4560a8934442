import { expect, it, onTestFinished, vi } from 'vitest';
import { TAKEN_LINK_KEY } from '../../../../../src/rooms/library/api/taken-link.ts';
import { allGuestsOf } from '../../../../../src/rooms/library/common/guest-identities.ts';
import { MAX_UNSAVED_MS } from '../../../../../src/rooms/simulated-browser/device/web-storage.ts';
import type { SimTab } from '../../../../../src/rooms/simulated-browser/tab.ts';
import { inTabs, type SimTabs } from '../../../../support/sim-tabs.ts';

const APP = { app: 'test', signaling: '/signaling' };

async function openClass(tabs: SimTabs) {
  const [{ cluster }] = await tabs.gather('a');
  const invitation = await cluster.invite({ readOwn: ['answers/'] });
  const join = (tab: SimTab) => tab.openGuest({ ...APP, invitation, cache: true });
  const answer = async (tab: SimTab) => {
    const guest = await join(tab);
    await cluster.put(`answers/${guest.self.id}`, 'private');
    guest.live({ key: `answers/${guest.self.id}` });
    await tabs.until(() => storedBy(tab).includes('private'));
    return guest;
  };
  return { join, answer, invitation, tab: tabs.openTab() };
}

function storedBy({ browser }: SimTab): string {
  return [...browser.localStorage].flat().join(' ');
}

function kill(tab: SimTab): void {
  tab.crash();
  tab.browser.onKilled(MAX_UNSAVED_MS);
}

/** Stores a link as `takeLink` does. */
function take(tab: SimTab, link: string): void {
  tab.sessionStorage.set(TAKEN_LINK_KEY, JSON.stringify({ link }));
  // Opening a taken link reads the global `localStorage`, which makes Node print a warning.
  vi.stubGlobal('localStorage', undefined);
  onTestFinished(() => void vi.unstubAllGlobals());
}

it.each(['a crash', 'localStorage.clear()'])('a guest keeps its id after %s', (loss) =>
  inTabs(async (tabs) => {
    const { join, tab } = await openClass(tabs);
    const { self } = await join(tab);
    if (loss === 'a crash') kill(tab);
    else tab.browser.localStorage.clear();
    expect(storedBy(tab)).toBe('');
    await expect(tab.openCluster(APP)).rejects.toThrow('This browser is a guest');
    expect((await join(tab)).self).toEqual(self);
  })(),
);

it.each(['forget', 'deleteAllClusters'])(
  'a crash after %s brings back neither the guest nor its cache',
  (call) =>
    inTabs(async (tabs) => {
      const { join, answer, tab } = await openClass(tabs);
      const guest = await answer(tab);
      tab.browser.saveWebStorage();
      await (call === 'forget' ? guest.forget() : tab.deleteAllClusters(APP));
      kill(tab);
      const next = await join(tab);
      expect(next.self).not.toEqual(guest.self);
      expect(storedBy(tab)).not.toContain('private');
      kill(tab);
      expect((await join(tab)).self).toEqual(next.self);
    })(),
);

it(
  'a member’s opening removes a guest that a crash has brought back, and creates a room',
  inTabs(async (tabs) => {
    const { answer, tab } = await openClass(tabs);
    const guest = await answer(tab);
    tab.browser.saveWebStorage();
    await guest.forget();
    kill(tab);
    await tab.openCluster(APP);
    expect(storedBy(tab)).not.toContain('guest');
  }),
);

it(
  'a sign-out whose page closes at once erases the guest, and is not repeated after a crash',
  inTabs(async (tabs) => {
    const { join, tab } = await openClass(tabs);
    const guest = await join(tab);
    guest.forget().catch(() => undefined);
    tab.browser.localStorage.clear();
    tab.closeWithGoodbye();
    tab.browser.saveWebStorage();
    const next = await join(tab);
    kill(tab);
    expect(next.self).not.toEqual(guest.self);
    expect((await join(tab)).self).toEqual(next.self);
  }),
);

it(
  'a tab that sees a sign-out late does not erase the next guest',
  inTabs(
    async (tabs) => {
      const { join, tab } = await openClass(tabs);
      const other = await join(tabs.openTab(tab.browser));
      await tabs.sleep(100);
      await (await join(tab)).forget();
      const next = await join(tab);
      await tabs.sleep(100);
      expect([other.status.phase, next.status.phase === 'closed']).toEqual(['closed', false]);
      expect((await join(tab)).self).toEqual(next.self);
    },
    { storageLagMs: 50 },
  ),
);

it(
  'a guest that opens before a sign-out’s record reaches its page is closed once it connects',
  inTabs(
    async (tabs) => {
      const { join, tab } = await openClass(tabs);
      await (await join(tab)).close();
      const closing = tabs.openTab(tab.browser);
      await tabs.sleep(100);
      closing.deleteAllClusters(APP).catch(() => undefined);
      closing.closeWithGoodbye();
      await tabs.sleep(2);
      const late = await join(tab);
      await tabs.sleep(2000);
      expect(late.status.phase).toBe('closed');
    },
    { storageLagMs: 10 },
  ),
);

it(
  'an opening that a sign-out overtakes throws',
  inTabs(async (tabs) => {
    const { join, tab } = await openClass(tabs);
    const { appStores } = tab.browser;
    const open = appStores.open.bind(appStores);
    appStores.open = (page, app) => {
      const store = open(page, app);
      return { ...store, update: (change) => store.update(change).finally(() => page.sleep(10)) };
    };
    const opening = join(tab).catch((error: unknown) => error);
    await tabs.sleep(5);
    tab.deleteAllClusters(APP).catch(() => undefined);
    expect(await opening).toMatchObject({ code: 'closed' });
  }),
);

it(
  'forget() throws if the disk is too full to save it, and still signs out',
  inTabs(async (tabs) => {
    const { join, tab } = await openClass(tabs);
    const guest = await join(tab);
    tab.browser.appStores.isFull = true;
    await expect(guest.forget()).rejects.toMatchObject({ code: 'not-running', outcome: 'unknown' });
    tab.browser.localStorage.clear();
    const next = await join(tab);
    expect(next.self).not.toEqual(guest.self);
    tab.browser.appStores.isFull = false;
    expect((await join(tab)).self).toEqual(next.self);
  }),
);

it(
  'a guest that IndexedDB cannot store keeps its id in localStorage, and can sign out',
  inTabs(async (tabs) => {
    const { join, tab } = await openClass(tabs);
    tab.browser.appStores.isFull = true;
    const guest = await join(tab);
    expect((await join(tab)).self).toEqual(guest.self);
    await guest.forget();
    expect((await join(tab)).self).not.toEqual(guest.self);
  }),
);

it(
  'a restored tab does not open the link of a guest who has signed out',
  inTabs(async (tabs) => {
    const { join, tab, invitation } = await openClass(tabs);
    take(tab, invitation);
    await join(tab);
    tab.closeWithGoodbye();
    const guest = await join(tab);
    tab.browser.saveWebStorage();
    await guest.forget();
    kill(tab);
    await expect(join(tab)).rejects.toMatchObject({ code: 'bad-invitation' });
    expect(tab.sessionStorage.has(TAKEN_LINK_KEY)).toBe(false);
  }),
);

it(
  'a page can open its link again after another tab has signed out its closed guest',
  inTabs(async (tabs) => {
    const { join, tab, invitation } = await openClass(tabs);
    take(tab, invitation);
    const guest = await join(tab);
    await guest.close();
    await tabs.openTab(tab.browser).deleteAllClusters(APP);
    expect((await join(tab)).self).not.toEqual(guest.self);
  }),
);

it(
  'the late notice of an earlier sign-out does not stop an opening',
  inTabs(async (tabs) => {
    const { join, tab } = await openClass(tabs);
    const opening = join(tab);
    for (const listener of tab.browser.deletionListeners.keys()) listener(allGuestsOf(APP.app));
    await (await opening).ready();
  }),
);
