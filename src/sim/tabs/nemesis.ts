import type { Fault, TAB_FAULT_KINDS } from '../schedule.ts';
import type { TabNetwork } from './platform/network.ts';
import type { User } from './user.ts';

/** Starts a fault. Returns the function that ends it, or null if it needs no end. */
type Inject = (user: User, fault: Fault, network: TabNetwork) => (() => void) | null;

export const INJECT: Record<(typeof TAB_FAULT_KINDS)[number], Inject> = {
  offline: ({ tab: { browser } }) => {
    browser.isOffline = true;
    return () => (browser.isOffline = false);
  },
  'link-reset': ({ tab }, _, { links }) => {
    links.reset(tab.page);
    return null;
  },
  'slow-ports': ({ tab }, { strength }) => {
    tab.portMs = [0, Math.ceil(1500 * strength)];
    return () => (tab.portMs = [0, 2]);
  },
  'worker-crash': ({ tab }) => {
    tab.worker?.crash();
    return null;
  },
  'worker-hang': ({ tab: { worker } }) => {
    worker?.thread.freeze();
    return () => worker?.thread.thaw();
  },
  'storage-closed': ({ tab }) => {
    tab.browser.storage.close();
    return null;
  },
  'storage-cleared': (user) => {
    user.tab.browser.clearSiteData();
    return () => user.reload(0);
  },
  'storage-full': ({ tab }) => {
    const { storage } = tab.browser;
    storage.quotaBytes = storage.usedBytes;
    return () => (storage.quotaBytes = Infinity);
  },
  sleep: ({ tab: { browser } }) => {
    browser.sleep();
    return () => browser.wake();
  },
  reload: (user, { forMs }) => {
    user.reload(forMs);
    return null;
  },
  reopen: (user, { forMs }) => {
    user.tab.page.run(() => void user.reopen(forMs));
    return null;
  },
  restored: ({ tab }) => {
    tab.dispatch('restored');
    return null;
  },
};
