import type { Diagnosis } from '../library/index.ts';
import type { OpenRoom } from './page/page-agent.ts';
import { lastErrorOf, pollPage, type PageTiming } from './poll-page.ts';
import { BULK_FACTOR, type RoomPage } from './room-page.ts';
import { NO_ACTIONS, outdatedMessage, stateOf } from './room-state.ts';

// After a deploy of the app, `tabraft keep` opens a second page alongside the one that serves a room. That is a
// *trial*. The new page replaces the old one only once it has shown that it works, so a broken deploy does not take the
// room down.

/** A new page must work for this long. An app may hang or close its room just after it has opened it. */
const MUST_WORK_MS = 2000;
/** The shorter timeout for a page that has thrown an error and does not work. It is unlikely to recover. */
const AFTER_ERROR_MS = 10_000;
const POLL_MS = 250;

/**
 * Limits how many trials run at once. Each takes the memory of a room and much CPU time, so rooms take turns after a
 * deploy.
 */
export class TrialSlots {
  constructor(private free = 2) {}

  /** Takes a slot. Returns false if none is free. */
  take(): boolean {
    if (this.free === 0) return false;
    this.free -= 1;
    return true;
  }

  release(): void {
    this.free += 1;
  }
}

/**
 * Resolves with the new page's diagnosis once it has worked for `MUST_WORK_MS` without a break. Throws the reason if it
 * does not work in time. `serving` returns the last diagnosis of the old page. `movesReplica` returns whether the new page
 * has another origin, and the old one may have a replica.
 */
export async function verifyTrialPage(
  page: RoomPage,
  serving: () => Diagnosis | null,
  timing: PageTiming,
  movesReplica: () => boolean,
): Promise<Diagnosis> {
  const { clock, timeoutMs } = timing;
  const loadedAt = clock.now();
  let joinedAt = loadedAt;
  let worksSince: number | null = null;
  const states = pollPage(page, timing, () => POLL_MS);
  for (;;) {
    const { value: state } = await states.next();
    const now = clock.now();
    // Joining time grows with the data, so the timeout starts after the join, or at the latest after `BULK_FACTOR`
    // times `timeoutMs`.
    const isJoining =
      state.kind === 'open' ? /starting|joining/.test(state.diagnosis.phase) : state.kind === 'opening';
    if (isJoining && now - loadedAt < BULK_FACTOR * timeoutMs) joinedAt = now;
    const obstacle =
      state.kind === 'open' ? obstacleOf(state, serving(), movesReplica()) : 'The page has no room open.';
    if (state.kind === 'open' && obstacle === null) {
      worksSince ??= now;
      if (now - worksSince >= MUST_WORK_MS) return state.diagnosis;
    } else {
      worksSince = null;
      const limitMs = page.lastError === null ? timeoutMs : Math.min(timeoutMs, AFTER_ERROR_MS);
      if (now - joinedAt >= limitMs) throw new Error(`${obstacle}${lastErrorOf(page)}`);
    }
  }
}

/**
 * Returns why the new page cannot replace the serving page yet, or null if it can. At the same origin, it needs a quorum and
 * the signaling server only if the serving page has them. Throws if waiting cannot help.
 */
function obstacleOf(
  { diagnosis, roomActions }: OpenRoom,
  serving: Diagnosis | null,
  movesReplica: boolean,
): string | null {
  const { phase, signaling, actions } = diagnosis;
  const { state, message } = stateOf(diagnosis, roomActions);
  if (state === 'failed') throw new Error(message ?? 'The room has stopped.');
  // A page whose actions have a lower version than the room's can never run them.
  const outdated = outdatedMessage(diagnosis);
  if (outdated !== null) throw new Error(outdated);
  // Another origin has its own storage, so only a quorum can move the old page's replica and vote there.
  const lacksQuorum = (movesReplica || serving?.phase === 'ready') && phase !== 'ready';
  const lacksSignaling = serving?.signaling === 'connected' && signaling !== 'connected';
  if (lacksQuorum || lacksSignaling || phase === 'starting')
    return message ?? 'The room did not become ready.';
  // Actions are functions of the app that the keeper must run. The new page needs them if the room or the old page has
  // any.
  if (actions === null && (roomActions === 'some' || serving?.actions)) return NO_ACTIONS;
  // A ready and connected page has the state `starting` only while it finds out about the room's actions.
  return phase === 'ready' && signaling === 'connected' && state === 'starting'
    ? 'The actions did not load.'
    : null;
}
