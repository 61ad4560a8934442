import { sleep } from '../../shared/base/clock.ts';
import type { ClusterKeys } from '../../tab/net/secret.ts';
import type { AppHandle } from '../member/app-handle.ts';
import type { Successor } from '../successors/lineage.ts';
import { electionTimeoutOf } from '../common/votes.ts';
import { newerCopy } from './change-copy.ts';
import type { RecoveryDeps } from './recovery-deps.ts';

/** How long to search for the successor's leader, in addition to the time for an election. */
const SEARCH_MS = 12_000;
/** The search continues while a page is connecting or has a leader, but times out after this long without data. */
const SLOW_SEARCH_MS = 120_000;
/**
 * The catch-up read's timeout, excluding an election. It is fixed, because a learner cannot measure the leader's
 * latency to a quorum.
 */
const READ_MS = 15_000;
const POLL_MS = 100;
/** The maximum length of a chain of successors to follow. */
const MAX_GENERATIONS = 8;

/** A member of the successor that runs alongside the tab's own, and has all of the successor's data. */
export interface FetchedCopy {
  readonly keys: ClusterKeys;
  readonly run: AppHandle;
}

/** Joins the successor without leaving the tab's cluster. Null: no leader of the successor responds. */
export async function fetchSuccessor<V>(
  deps: RecoveryDeps<V>,
  first: string,
  dropsWrites: boolean,
): Promise<FetchedCopy | null> {
  const { platform, app } = deps.tab.setup;
  let secret: string | undefined = first;
  for (let left = MAX_GENERATIONS; left > 0 && secret !== undefined; left -= 1) {
    const keys = await platform.deriveKeys(secret, app);
    const run = deps.createRun({
      keys,
      preferredMember: null,
      isSameMember: false,
      bootstrap: false,
      initialState: null,
      onJoined: () => undefined,
      onObsolete: () => undefined,
      onStopped: ({ reason }) => ({ reason, isRestarting: false }),
    });
    await run.start();
    if (await becomesWhole(deps, run)) return { keys, run };
    const { status, stoppedReason } = run;
    // This browser may have an old replica of the successor. Discard it if it was removed or is outdated, or if it has
    // diverged and the caller has agreed to drop writes.
    const isForked = status?.copies?.isForked === true;
    const isObsolete = status?.removed === true || run.isOutdated || (isForked && dropsWrites);
    if (isObsolete && status !== null)
      await discard(deps.run, run, dropsWrites).catch(async (error: unknown) => {
        await run.end(false);
        throw error;
      });
    await run.end(isObsolete || (status?.lastIndex === 0 && status.leader === null));
    if (!deps.run.isRunning) throw new Error('This tab’s node has ended.');
    if (isForked && !isObsolete) throw newerCopy();
    if (stoppedReason !== null && !isObsolete) throw new Error(stoppedReason);
    if (!isObsolete) secret = nextAfter(deps, run.destination);
  }
  return null;
}

/**
 * The other room's data is not available yet, so this compares the obsolete replica with the tab's own, which is itself
 * examined before the move.
 */
async function discard(own: AppHandle, obsolete: AppHandle, dropsWrites: boolean): Promise<void> {
  const terms = {
    ...own.replica.target,
    survivor: await own.node.fingerprint(),
    ownWrites: dropsWrites ? 'drop' : 'save',
  } as const;
  own.replica.checkSpace([await obsolete.node.discardOwn(terms)]);
}

/** Resolves with true once the member has applied all that is committed. */
export async function catchUp(run: AppHandle): Promise<boolean> {
  const read = { method: 'items', of: [], consistency: 'linearizable' } as const;
  const timeoutMs = READ_MS + 3 * electionTimeoutOf(run.status);
  return (await run.operations.call(read, timeoutMs)).outcome === 'ok';
}

/**
 * Returns the secret of the next successor to try. Skips the tab's own cluster, and any cluster that was not created
 * from the previous one, because it may lack this tab's writes.
 */
function nextAfter<V>({ tab }: RecoveryDeps<V>, next: Successor | null): string | undefined {
  return next?.base?.lastIndex === 0 || next?.secret === tab.supervisor.keys.secret
    ? undefined
    : next?.secret;
}

/**
 * Waits until `run` has all committed data, as confirmed by a linearizable read. Returns false if it stops, has forked
 * or finds no leader. A download in progress never times out.
 */
async function becomesWhole<V>(deps: RecoveryDeps<V>, run: AppHandle): Promise<boolean> {
  const { tab, run: own } = deps;
  const hasOpenSuccessor = (): boolean =>
    nextAfter(deps, run.survivors?.forks.otherSide?.cluster ?? null) !== undefined;
  const { clock } = tab.setup.platform;
  const awaitsServer = (): boolean =>
    own.signaling.state === 'connected' && run.signaling.state !== 'connected';
  let ledAt = clock.now();
  let hopedAt = ledAt;
  while (own.isRunning && run.stoppedReason === null) {
    const { status } = run;
    const timeoutMs = electionTimeoutOf(status);
    if (status?.arriving !== undefined) ledAt = clock.now();
    else if (status?.hasQuorum === true && status.role !== 'joining') {
      if (await catchUpWhile(run, () => own.isRunning)) return true;
      ledAt = clock.now();
    } else if (status?.copies?.isForked === true) break;
    else if ((hasOpenSuccessor() && !run.mayFindLeader) || clock.now() - ledAt > SLOW_SEARCH_MS) break;
    else if (run.mayFindLeader || awaitsServer()) hopedAt = clock.now();
    else if (clock.now() - Math.max(ledAt, hopedAt) > SEARCH_MS + 3 * timeoutMs) break;
    await sleep(clock, POLL_MS);
  }
  return false;
}

/** Gives up as soon as the result is no longer wanted, so that `close()` need not wait for the read. */
async function catchUpWhile(run: AppHandle, isWanted: () => boolean): Promise<boolean> {
  const reading = catchUp(run);
  while (isWanted()) {
    const hasCaughtUp = await run.within(POLL_MS, reading);
    if (hasCaughtUp !== null) return hasCaughtUp;
  }
  return false;
}
