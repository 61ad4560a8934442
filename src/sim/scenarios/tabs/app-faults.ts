import type { APP_FAULT_KINDS } from '../../common/fault-kinds.ts';
import type { Inject } from './nemesis.ts';

const MAX_DELAY_MS = 2000;

export const INJECT_ON_APPS: Record<(typeof APP_FAULT_KINDS)[number], Inject> = {
  // The messages of all pages are lost, repeated or late, and so they overtake each other.
  'bad-messages': (_, { strength }, { gathering, network: { time } }) => {
    const delay = (): number => time.draw([0, Math.ceil(MAX_DELAY_MS * strength ** 2)]);
    gathering.messageDelays = () => Array.from({ length: time.draw([0, 2]) }, delay);
    return () => (gathering.messageDelays = () => [0]);
  },
  // The date moves by up to three hours, in either direction, and stays so.
  'date-set': ({ tab: { browser } }, { pick, strength }) => {
    // A date that is set back during a sleep hides that sleep, which the guarantees of locks exclude.
    browser.epochMs += (pick % 2 === 0 || browser.isAsleep ? 1 : -1) * Math.round(10 ** (2 + 5 * strength));
    return null;
  },
  // The other tabs keep the old version until they open the cluster again.
  deploy: (user, { forMs }, { gathering }) => {
    gathering.version += 1;
    user.reload(Math.min(forMs, 1000), true);
    return null;
  },
};
