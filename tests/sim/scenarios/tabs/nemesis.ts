import { configurationInForce } from '../../../../src/core/raft/state.ts';
import type {
  ScheduledFault,
  SERIES_FAULT_KIND,
  TAB_FAULT_KINDS,
} from '../../../../src/sim/common/fault-kinds.ts';
import type { Person } from './person.ts';
import type { SimBrowser } from '../../../../src/rooms/simulated-browser/device/browser.ts';
import type { TabNetwork } from '../../../../src/rooms/simulated-browser/network.ts';
import type { Gathering } from './user.ts';

/** Starts a fault. Returns the function that ends it, or null if it needs no end. */
export type Inject = (user: Person, fault: ScheduledFault, stage: FaultTargets) => (() => void) | null;

/** The whole run, for faults that concern more than one tab. */
export interface FaultTargets {
  readonly network: TabNetwork;
  readonly gathering: Pick<Gathering, 'messageDelays' | 'version'>;
  /** The users that have not left permanently. */
  readonly users: readonly Person[];
  /** Adds a user. Without `browser`, its tab is on a new device. */
  arrive(browser?: SimBrowser): void;
}

/** How long `close-while-joint` waits for a joint configuration, and how often it polls. */
const JOINT_MS = { limit: 3000, poll: 5 };

export const INJECT: Record<(typeof TAB_FAULT_KINDS)[number] | typeof SERIES_FAULT_KIND, Inject> = {
  offline: ({ tab: { browser } }) => {
    browser.isOffline = true;
    return () => (browser.isOffline = false);
  },
  // An outage during which all pages stay open.
  'all-offline': (_user, _fault, { users }) => {
    // A browser that is offline already stays so until its own fault ends.
    const browsers = users.map(({ tab }) => tab.browser).filter(({ isOffline }) => !isOffline);
    const setOffline = (isOffline: boolean): void => {
      for (const browser of browsers) browser.isOffline = isOffline;
    };
    setOffline(true);
    return () => setOffline(false);
  },
  'link-reset': ({ tab }, _, { network }) => {
    network.links.reset(tab.page);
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
  'close-tab': (user, { forMs }) => {
    user.reload(forMs, true);
    return null;
  },
  // Closes a tab permanently, but only if its browser has another tab, which must then run a stand-in for it.
  'close-for-good': (user, { strength }, { users }) => {
    if (users.some((other) => other !== user && other.tab.browser === user.tab.browser))
      user.quit(strength < 0.5);
    return null;
  },
  // The first departure starts a hand-over, and the second one interrupts it.
  'close-while-joint': (user, { forMs, pick, strength }, { users, network: { time } }) => {
    const isJoint = ({ tab }: Person): boolean => {
      const raft = tab.worker?.thread.isAlive === true ? tab.worker.replica?.raft : undefined;
      return raft !== undefined && configurationInForce(raft).configuration.outgoing !== null;
    };
    const watch = (leftMs: number): void => {
      const joint = users.filter(isJoint);
      if (joint.length > 0) joint[pick % joint.length]?.reload(forMs, strength < 0.5);
      else if (leftMs > 0) time.after(JOINT_MS.poll, () => watch(leftMs - JOINT_MS.poll));
    };
    user.reload(forMs, true);
    watch(JOINT_MS.limit);
    return null;
  },
  'close-all': (_, { forMs, strength }, { users, network: { time } }) => {
    for (const user of users) {
      const awayMs = time.draw([0, forMs]);
      if (strength < 0.5) user.reload(awayMs, true);
      else user.tab.page.run(() => void user.reopen(awayMs, strength < 0.75 ? 'close' : 'leave'));
    }
    return null;
  },
  // Freezes the page, or suspends it as iOS does, possibly before it has released its member.
  freeze: ({ tab }, { strength, pick }) =>
    strength < 0.7 ? tab.freeze() : tab.suspend(pick % 2 === 0 ? 0 : 1000),
  arrive: ({ tab }, { strength }, stage) => {
    stage.arrive(strength < 0.5 ? tab.browser : undefined);
    return null;
  },
  leave: (user, { forMs }) => {
    user.tab.page.run(() => void user.reopen(forMs, 'leave'));
    return null;
  },
  // From now on, goodbyes are lost, late or repeated.
  'bad-goodbyes': (user, { forMs }, { network: { taps, time } }) => {
    taps.goodbyeDelays = () => Array.from({ length: time.draw([0, 3]) }, () => time.draw([0, forMs]));
    user.reload(time.draw([0, forMs]), true);
    return () => (taps.goodbyeDelays = () => [0]);
  },
};
