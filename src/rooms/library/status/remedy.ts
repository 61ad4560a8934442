/**
 * Advice for a page with outdated code. It escalates from reloading, to closing all tabs, to asking the site's owner.
 */

import { STORAGE_KEYS } from '../../../shared/base/storage-keys.ts';
import type { RoomPlatform } from '../common/room-platform.ts';
import type { Advice } from './advice.ts';

export interface Remedy {
  readonly advice: Advice;
  /** The instructions to append to the description of the problem. */
  readonly text: string;
}

export type RemedyPlatform = Pick<
  RoomPlatform,
  'clock' | 'tabStorage' | 'browserStorage' | 'hasServiceWorker'
>;

const MUST_DEPLOY = 'the site’s owner must deploy a higher version.';

/**
 * The first advice to give. Like the later ones, it also mentions deploying a higher version: a page cannot tell a
 * cached build from a rolled-back deploy, and the advice never escalates if storage is blocked.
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
/** The advice after `CLOSE_TABS`. It says "if", because a new tab cannot tell whether the user closed the others. */
const ASK_AFTER_CLOSING: Remedy = {
  advice: 'ask-owner',
  text: `If closing all tabs of this site has not helped, ${MUST_DEPLOY}`,
};

const AWAIT_HOSTS: Remedy = {
  advice: 'wait',
  text: `One of them has to update it. If that does not help, ${MUST_DEPLOY}`,
};

/**
 * Returns the advice for a guest whose hosts run outdated code. `hasHostTried` is true if its host has already tried
 * and failed to update.
 */
export function remedyForHosts(hasHostTried: boolean): Remedy {
  return hasHostTried ? ASK_AFTER_RELOAD : AWAIT_HOSTS;
}

/**
 * The versions that were stored before this page loaded. `knew` is the highest version that this tab had seen.
 * `closedFor` is the highest version for which the user was told to close all tabs.
 */
interface EarlierPages {
  readonly knew: number;
  readonly closedFor: number;
}

/**
 * Caches the stored versions from the page's first read, so that reopening a room is not mistaken for a reload. It is
 * keyed by the page's clock, which identifies the page, and then by subject.
 */
const earlierPages = new WeakMap<object, Map<string, EarlierPages>>();

/**
 * Returns the advice for an outdated page, or null if the page is up to date. Call it whenever the page learns of a
 * version, including its own, because it records the highest one. If the tab had already seen that version before this
 * page loaded, reloading has failed to help, and the advice escalates.
 *
 * Knowing that the page was reloaded would not be enough, because the reload may precede the deploy.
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
  // This is a new tab, opened after the user was told to close all tabs. Return without storing the version, or the
  // advice would revert to `CLOSE_TABS` after a reload.
  if (isOutdated && !wasReloaded && earlier.closedFor >= highest) return ASK_AFTER_CLOSING;
  if (highest > seen) tabStorage.setItem(seenKey, String(highest));
  if (!isOutdated) return null;
  if (!wasReloaded) return TRY_RELOAD;
  if (!platform.hasServiceWorker()) return ASK_AFTER_RELOAD;
  browserStorage.setItem(closedKey, String(highest));
  return CLOSE_TABS;
}
