import { PARTED_MS } from '../../../../src/shared/base/clock.ts';
import type { APP_FAULT_KINDS, HIDDEN_SLEEP_KIND } from '../../../../src/sim/common/fault-kinds.ts';
import type { Inject } from './nemesis.ts';

const MAX_DELAY_MS = 2000;
/**
 * Added to a date change during sleep, so that the change exceeds any sleep in a run. A page cannot detect a date that
 * is set back by exactly the length of its sleep.
 */
const BEYOND_SLEEP_MS = 60_000;

export const INJECT_ON_APPS: Record<(typeof APP_FAULT_KINDS)[number] | typeof HIDDEN_SLEEP_KIND, Inject> = {
  // The messages of all pages are lost, repeated or late, and so they overtake each other.
  'bad-messages': (_, { strength }, { gathering, network: { time } }) => {
    const delay = (): number => time.draw([0, Math.ceil(MAX_DELAY_MS * strength ** 2)]);
    gathering.messageDelays = () => Array.from({ length: time.draw([0, 2]) }, delay);
    return () => (gathering.messageDelays = () => [0]);
  },
  // Shifts the date permanently by up to three hours, in either direction.
  'date-set': ({ tab: { browser } }, { pick, strength }) => {
    const byMs = Math.round(10 ** (2 + 5 * strength)) + (browser.isAsleep ? BEYOND_SLEEP_MS : 0);
    browser.epochMs += pick % 2 === 0 ? byMs : -byMs;
    return null;
  },
  // Puts a device to sleep, preferably a lock holder's, and sets its date back. The sleep then appears short, or
  // appears to end up to three hours before it began.
  'date-back-in-sleep': (user, { pick, strength }, { users }) => {
    const holder = users.find(({ app }) => app?.isOpen === true && app.heldLocks > 0) ?? user;
    const { browser } = holder.tab;
    if (browser.isAsleep) return null;
    const seemingMs =
      pick % 2 === 0 ? 1.1 * PARTED_MS + 4000 * strength : -1.1 * PARTED_MS * 10 ** (4 * strength ** 2);
    const wakingDate = browser.dateMs + Math.round(seemingMs);
    browser.sleep();
    return () => {
      browser.epochMs += wakingDate - browser.dateMs;
      browser.wake();
    };
  },
  // Deploys a new version and reloads one tab. The others keep the old version until they reopen the cluster.
  deploy: (user, { forMs }, { gathering }) => {
    gathering.version += 1;
    user.reload(Math.min(forMs, 1000), true);
    return null;
  },
};
