import { sleep } from '../../../shared/base/clock.ts';
import type { ClusterKeys } from '../../../tab/net/secret.ts';
import type { AppHandle } from '../member/app-handle.ts';
import type { Successor } from '../successors/lineage.ts';
import { electionTimeoutOf } from '../common/votes.ts';
import { newerCopy } from './change-copy.ts';
import type { RecoveryDeps } from './recovery-deps.ts';

/** How long to search for the successor's leader, in addition to the time for an election. */
const SEARCH_MS = 12_000;
/**
 * The maximum search time without receiving data. It applies instead of `SEARCH_MS` while another page is still
 * connecting or reports a leader.
 */
const SLOW_SEARCH_MS = 120_000;
/**
 * The base timeout of the read in `catchUp`, which adds time for an election. It does not scale with latency, because a
 * learner cannot measure the leader's round trip to a quorum.
 */
const READ_MS = 15_000;
const POLL_MS = 100;
/** The maximum length of a chain of successors to follow. */
const MAX_GENERATIONS = 8;

/** A second node in this tab that has joined the successor and downloaded all its data. */
export interface FetchedCopy {
  readonly keys: ClusterKeys;
  readonly run: AppHandle;
}

/**
 * Starts a second node that joins the successor and downloads its data, while the tab stays in its own cluster. Returns
 * null if the successor has no reachable leader.
 */
export async function fetchSuccessor<V>(
  deps: RecoveryDeps<V>,
  first: string,
  dropsWrites: boolean,
): Promise<FetchedCopy | null> {
  const { platform, app } = deps.tab.setup;
  let secret: string | undefined = first;
  const unreadableMembers: string[] = [];
  for (let left = MAX_GENERATIONS; left > 0 && secret !== undefined; left -= 1) {
    const keys = await platform.deriveKeys(secret, app);
    const run = deps.createRun({
      keys,
      preferredMember: null,
      isSameMember: false,
      unreadableMembers,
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
    // Keep a corrupt replica of the successor, and try another member.
    if (run.stopCode === 'corrupt' && run.memberId !== null && !run.isNewMember) {
      unreadableMembers.push(run.memberId);
      continue;
    }
    if (stoppedReason !== null && !isObsolete) throw new Error(stoppedReason);
    if (!isObsolete) secret = nextAfter(deps, run.destination);
  }
  return null;
}

/**
 * Saves a rollback of an obsolete replica of the successor, if it has writes that the tab's own replica lacks. The
 * successor's current data is not available for comparison yet. Using the tab's own replica is safe, because that
 * replica is compared with the successor before the move.
 */
async function discard(own: AppHandle, obsolete: AppHandle, dropsWrites: boolean): Promise<void> {
  const terms = {
    ...own.replica.target,
    survivor: await own.node.fingerprint(),
    ownWrites: dropsWrites ? 'drop' : 'save',
  } as const;
  own.replica.checkSpace([await obsolete.node.discardOwn(terms)]);
}

/** Waits for the node to apply all committed entries, using an empty linearizable read. Returns false if it fails. */
export async function catchUp(run: AppHandle): Promise<boolean> {
  const read = { method: 'items', of: [], consistency: 'linearizable' } as const;
  const timeoutMs = READ_MS + 3 * electionTimeoutOf(run.status);
  return (await run.operations.call(read, timeoutMs)).outcome === 'ok';
}

/**
 * Returns the secret of `next`, the next successor in the chain, or undefined if it must not be followed. That is the
 * case for the tab's own cluster, and for a cluster with an empty `base`, which was not created from the previous one
 * and may lack this tab's writes.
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

/** Like `catchUp`, but returns false once `isWanted` does, so that `close()` need not wait for the read. */
async function catchUpWhile(run: AppHandle, isWanted: () => boolean): Promise<boolean> {
  const reading = catchUp(run);
  while (isWanted()) {
    const hasCaughtUp = await run.within(POLL_MS, reading);
    if (hasCaughtUp !== null) return hasCaughtUp;
  }
  return false;
}
