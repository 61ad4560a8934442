import type { Diagnosis } from '../library/index.ts';
import { SILENT_NODE } from '../library/keep.ts';
import { sleep, type Clock } from '../../shared/base/clock.ts';
import type { OpenRoom, PageState } from './page/page-agent.ts';
import { BULK_FACTOR, type RoomPage } from './room-page.ts';

// `tabraft keep` holds an app's page open in a browser. It learns the state of the page's room by long polling.

export interface PageTiming {
  readonly clock: Pick<Clock, 'now' | 'after'>;
  readonly timeoutMs: number;
  /** The interval of the checks for a new deploy of the app. They run between polls, so no poll may wait longer. */
  readonly deployEveryMs: number;
}

/** A poll of an idle page returns after this time. These polls are much of the CPU time that an idle room costs. */
const IDLE_POLL_MS = 10_000;
/** The shorter poll interval while a page loads its actions, because no event signals that they have loaded. */
const ACTIONS_POLL_MS = 500;
/** The pause between two polls. A busy room changes all the time, and each poll costs CPU time. */
const PAUSE_MS = 250;

/** The error for a page that is stuck, by its state. */
const OVERDUE = {
  'no-room':
    'The page did not open a room. It must call openCluster (tabraft 1.0.0 or newer) on load, without a click or a login, and not in a frame.',
  'other-room':
    'The page opened a different room from the one in its link. It must pass the link to openCluster as `invitation`.',
  opening: 'The page’s openCluster call timed out.',
  open: 'The room’s worker is not responding.',
};

/**
 * Yields the state of a loaded page after a change, or after at most `maxWaitMs` without one. Quick changes yield one
 * state. Callers watch a room with it, or wait for a state. Throws if the page has failed, or has had no open room with a
 * responding worker for too long.
 */
export async function* pollPage(
  page: RoomPage,
  { clock, timeoutMs, deployEveryMs }: PageTiming,
  maxWaitMs = (): number => Infinity,
): AsyncGenerator<PageState, never> {
  let troubleSince: number | null = clock.now();
  const idleMs = Math.min(IDLE_POLL_MS, deployEveryMs);
  let waitMs = idleMs;
  for (;;) {
    const pageState = await page.poll(Math.min(waitMs, maxWaitMs()));
    const awaitsActions = pageState.kind === 'open' && isAwaitingActions(pageState);
    waitMs = awaitsActions ? Math.min(idleMs, ACTIONS_POLL_MS) : idleMs;
    if (pageState.kind === 'failed') throw new Error(pageState.reason);
    if (pageState.kind === 'open' && isAlive(pageState.diagnosis)) troubleSince = null;
    else {
      troubleSince ??= clock.now();
      // Opening reads all of the room's stored data, so it gets more time.
      const limitMs = pageState.kind === 'opening' ? BULK_FACTOR * timeoutMs : timeoutMs;
      if (clock.now() - troubleSince >= limitMs) throw new Error(OVERDUE[pageState.kind] + lastErrorOf(page));
    }
    yield pageState;
    await sleep(clock, PAUSE_MS);
  }
}

/** Returns a sentence that quotes the page's last error, or an empty string if there is none. */
export function lastErrorOf({ lastError }: RoomPage): string {
  return lastError === null ? '' : ` The page’s last error: ${lastError}`;
}

/**
 * Whether the room has actions (functions of the app that tabs call), and this page has not learnt their version yet.
 */
function isAwaitingActions({ diagnosis, roomActions }: OpenRoom): boolean {
  return roomActions === 'some' && (diagnosis.actions?.highestVersion ?? null) === null;
}

/**
 * Whether the room's worker has responded to the diagnosis. A starting one counts too, because the library itself
 * restarts it.
 */
function isAlive({ phase, gaps }: Diagnosis): boolean {
  return phase === 'starting' || !gaps.includes(SILENT_NODE);
}
