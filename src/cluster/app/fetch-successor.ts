import type { NodeConfig } from '../../config/node-config.ts';
import type { MemberTab } from '../member/cluster-tab.ts';
import type { RunOptions } from '../supervisor/node-handle.ts';
import { sleep } from '../../base/clock.ts';
import type { ClusterKeys } from '../net/secret.ts';
import type { AppHandle } from '../member/app-handle.ts';
import { electionTimeoutOf } from '../supervisor/votes.ts';

/** How long to look for a leader of the successor, besides the time for an election. */
const SEARCH_MS = 12_000;
const POLL_MS = 100;
/** The successor may have a successor of its own. */
const MAX_GENERATIONS = 8;

export interface FetchDeps<V> {
  readonly tab: MemberTab<AppHandle, NodeConfig, V>;
  /** The run in the cluster that the tab leaves. */
  readonly run: AppHandle;
  /** Creates a run beside the tab's own. */
  createRun(options: RunOptions): AppHandle;
}

/** A member of the successor that runs beside the tab's own, and has all of the successor's data. */
export interface FetchedCopy {
  readonly keys: ClusterKeys;
  readonly run: AppHandle;
}

/** Joins the successor without leaving the tab's cluster. Null: no leader of the successor responds. */
export async function fetchSuccessor<V>(deps: FetchDeps<V>, first: string): Promise<FetchedCopy | null> {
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
    // An earlier attempt may have stored a member that the successor has removed since.
    const wasRemoved = status?.removed === true || run.isOutdated;
    await run.end(wasRemoved || (status?.lastIndex === 0 && status.leader === null));
    if (!deps.run.isRunning) throw new Error('This tab’s node has ended.');
    if (stoppedReason !== null && !wasRemoved) throw new Error(stoppedReason);
    if (!wasRemoved) secret = run.lineage.successor?.secret;
  }
  return null;
}

/** A linearizable read succeeds only once the member has applied all that is committed. A download has no deadline. */
async function becomesWhole<V>({ tab, run: own }: FetchDeps<V>, run: AppHandle): Promise<boolean> {
  const { clock } = tab.setup.platform;
  let ledAt = clock.now();
  while (own.isRunning && run.stoppedReason === null) {
    const { status } = run;
    const timeoutMs = electionTimeoutOf(status);
    if (status?.arriving !== undefined) ledAt = clock.now();
    else if (status?.hasQuorum === true && status.role !== 'joining') {
      const read = { method: 'items', of: [], consistency: 'linearizable' } as const;
      if ((await run.operations.call(read, timeoutMs)).outcome === 'ok') return true;
      ledAt = clock.now();
    } else if (run.lineage.successor !== null || clock.now() - ledAt > SEARCH_MS + 3 * timeoutMs) break;
    await sleep(clock, POLL_MS);
  }
  return false;
}
