/** What helps a page whose code is too old. The advice moves on once it has been tried (docs/decisions/actions.md). */

import { STORAGE_KEYS } from '../../base/storage-keys.ts';
import type { Platform } from '../supervisor/platform.ts';
import type { Advice } from './advice.ts';

export interface Remedy {
  readonly advice: Advice;
  /** The sentences that follow the problem in a message. */
  readonly text: string;
}

export type RemedyPlatform = Pick<Platform, 'clock' | 'tabStorage' | 'browserStorage' | 'hasServiceWorker'>;

const MUST_DEPLOY = 'the site’s owner must deploy a higher version.';

/** A page cannot tell a cached build from a rollback, and its storage may be blocked. So each text names the last step too. */
export const TRY_RELOAD: Remedy = {
  advice: 'reload',
  text: `Reload it. If that does not help, ${MUST_DEPLOY}`,
};
const CLOSE_TABS: Remedy = {
  advice: 'follow-message',
  text: `Close all tabs of this site, and open it again. If that does not help, ${MUST_DEPLOY}`,
};
const ASK_AFTER_RELOAD: Remedy = { advice: 'ask-owner', text: `A reload has not helped, so ${MUST_DEPLOY}` };
/** A new tab cannot tell whether the others were closed first. */
const ASK_AFTER_CLOSING: Remedy = {
  advice: 'ask-owner',
  text: `If closing all tabs of this site has not helped, ${MUST_DEPLOY}`,
};

const AWAIT_HOSTS: Remedy = {
  advice: 'wait',
  text: `One of them has to update it. If that does not help, ${MUST_DEPLOY}`,
};

/** What a guest is told about hosts that are too old. `hasHostTried`: its own host is told to ask the owner. */
export function remedyForHosts(hasHostTried: boolean): Remedy {
  return hasHostTried ? ASK_AFTER_RELOAD : AWAIT_HOSTS;
}

/** The highest version that an earlier page of this tab knew, and the highest for which this browser was told to close its tabs. */
interface EarlierPages {
  readonly knew: number;
  readonly closedFor: number;
}

/** By the page's clock, and then by the subject. A page may open a room again, and that is no reload. */
const earlierPages = new WeakMap<object, Map<string, EarlierPages>>();

/**
 * Call this whenever the page learns of a version, also if it has that one. A page that was loaded after its tab knew of
 * a version, and still lacks it, gains nothing by a reload. Null: the page is not outdated.
 */
export function remedyFor(
  platform: RemedyPlatform,
  subject: string,
  { highest, isOutdated }: { readonly highest: number; readonly isOutdated: boolean },
): Remedy | null {
  const { clock, tabStorage, browserStorage } = platform;
  const seenKey = STORAGE_KEYS.seenVersion.key(subject);
  const closedKey = STORAGE_KEYS.closedForVersion.key(subject);
  const seen = Number(tabStorage.getItem(seenKey));
  const bySubject = earlierPages.get(clock) ?? new Map<string, EarlierPages>();
  const earlier = bySubject.get(subject) ?? {
    knew: seen,
    closedFor: Number(browserStorage.getItem(closedKey)),
  };
  earlierPages.set(clock, bySubject.set(subject, earlier));

  const wasReloaded = earlier.knew >= highest;
  // This tab stores nothing, so a reload does not lead back to the earlier step.
  if (isOutdated && !wasReloaded && earlier.closedFor >= highest) return ASK_AFTER_CLOSING;
  if (highest > seen) tabStorage.setItem(seenKey, String(highest));
  if (!isOutdated) return null;
  if (!wasReloaded) return TRY_RELOAD;
  if (!platform.hasServiceWorker()) return ASK_AFTER_RELOAD;
  browserStorage.setItem(closedKey, String(highest));
  return CLOSE_TABS;
}
