/** Advice for a page with outdated code. It escalates after each step has been tried (docs/decisions/actions.md). */

import { STORAGE_KEYS } from '../../shared/base/storage-keys.ts';
import type { RoomPlatform } from '../common/room-platform.ts';
import type { Advice } from './advice.ts';

export interface Remedy {
  readonly advice: Advice;
  /** The sentences that follow the problem in a message. */
  readonly text: string;
}

export type RemedyPlatform = Pick<
  RoomPlatform,
  'clock' | 'tabStorage' | 'browserStorage' | 'hasServiceWorker'
>;

const MUST_DEPLOY = 'the site’s owner must deploy a higher version.';

/**
 * A page cannot distinguish a cached build from a rolled-back deploy, and its storage may be blocked, so every text
 * also mentions the last resort.
 */
export const TRY_RELOAD: Remedy = {
  advice: 'reload',
  text: `Reload it. If that does not help, ${MUST_DEPLOY}`,
};
const CLOSE_TABS: Remedy = {
  advice: 'follow-message',
  text: `Close all tabs of this site, and open it again. If that does not help, ${MUST_DEPLOY}`,
};
const ASK_AFTER_RELOAD: Remedy = { advice: 'ask-owner', text: `A reload has not helped, so ${MUST_DEPLOY}` };
/** The wording is conditional, because a new tab cannot tell whether the others were closed first. */
const ASK_AFTER_CLOSING: Remedy = {
  advice: 'ask-owner',
  text: `If closing all tabs of this site has not helped, ${MUST_DEPLOY}`,
};

const AWAIT_HOSTS: Remedy = {
  advice: 'wait',
  text: `One of them has to update it. If that does not help, ${MUST_DEPLOY}`,
};

/** Advice for a guest whose hosts are outdated. `hasHostTried`: its host has already failed to update. */
export function remedyForHosts(hasHostTried: boolean): Remedy {
  return hasHostTried ? ASK_AFTER_RELOAD : AWAIT_HOSTS;
}

/**
 * `knew`: the highest version seen by an earlier page of this tab. `closedFor`: the highest version for which this
 * browser's user was told to close all tabs.
 */
interface EarlierPages {
  readonly knew: number;
  readonly closedFor: number;
}

/** Cached per page (identified by its clock) and subject, so that reopening a room does not count as a reload. */
const earlierPages = new WeakMap<object, Map<string, EarlierPages>>();

/**
 * Returns advice, or null if the page is not outdated. Call it whenever the page learns of a version, even its own. If
 * the tab knew of a version before this page loaded, and the page still lacks it, another reload will not help.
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
  // Return before storing the version, so that a reload does not go back to the previous advice.
  if (isOutdated && !wasReloaded && earlier.closedFor >= highest) return ASK_AFTER_CLOSING;
  if (highest > seen) tabStorage.setItem(seenKey, String(highest));
  if (!isOutdated) return null;
  if (!wasReloaded) return TRY_RELOAD;
  if (!platform.hasServiceWorker()) return ASK_AFTER_RELOAD;
  browserStorage.setItem(closedKey, String(highest));
  return CLOSE_TABS;
}
