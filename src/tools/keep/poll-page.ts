import type { Diagnosis } from '../../cluster/index.ts';
import { SILENT_NODE } from '../../cluster/keep.ts';
import { sleep, type Clock } from '../../base/clock.ts';
import type { OpenRoom, PageState } from './page/page-agent.ts';
import { BULK_FACTOR, type RoomPage } from './room-page.ts';

export interface PageTiming {
  readonly clock: Pick<Clock, 'now' | 'after'>;
  readonly timeoutMs: number;
  readonly deployEveryMs: number;
}

/** A look at an idle page takes at most this long. These looks are much of what a resting room costs its keeper. */
const IDLE_POLL_MS = 10_000;
/** No event tells that a page has got its actions. */
const ACTIONS_POLL_MS = 500;
/** A busy room changes all the time, and each look costs CPU time. */
const PAUSE_MS = 250;

const OVERDUE = {
  'no-room':
    'The page opens no room. It must call openCluster of tabraft 0.5.0 or newer by itself, without a click or a login, and not in a frame.',
  'other-room':
    'The page opens another room than its link’s. It must pass the link to openCluster as `invitation`.',
  opening: 'The page’s call of openCluster does not end.',
  open: 'The room’s worker does not answer.',
};

/** Yields what a loaded page shows, after each change and every few seconds. Throws when the page is of no more use. */
export async function* pollPage(
  page: RoomPage,
  { clock, timeoutMs, deployEveryMs }: PageTiming,
  idleMs = Math.min(IDLE_POLL_MS, deployEveryMs),
): AsyncGenerator<PageState, never> {
  let troubleSince: number | null = clock.now();
  let waitMs = idleMs;
  for (;;) {
    const pageState = await page.poll(waitMs);
    const awaitsActions = pageState.kind === 'open' && isAwaitingActions(pageState);
    waitMs = awaitsActions ? Math.min(idleMs, ACTIONS_POLL_MS) : idleMs;
    if (pageState.kind === 'failed') throw new Error(pageState.reason);
    if (pageState.kind === 'open' && isAlive(pageState.diagnosis)) troubleSince = null;
    else {
      troubleSince ??= clock.now();
      const limitMs = pageState.kind === 'opening' ? BULK_FACTOR * timeoutMs : timeoutMs;
      if (clock.now() - troubleSince >= limitMs) throw new Error(OVERDUE[pageState.kind] + lastErrorOf(page));
    }
    yield pageState;
    await sleep(clock, PAUSE_MS);
  }
}

/** A sentence to append to a message, or nothing. */
export function lastErrorOf({ lastError }: RoomPage): string {
  return lastError === null ? '' : ` The page’s last error: ${lastError}`;
}

function isAwaitingActions({ diagnosis, roomActions }: OpenRoom): boolean {
  return roomActions === 'some' && (diagnosis.actions?.highestVersion ?? null) === null;
}

/** The library itself restarts a node in the phase `starting`. */
function isAlive({ phase, gaps }: Diagnosis): boolean {
  return phase === 'starting' || !gaps.includes(SILENT_NODE);
}
