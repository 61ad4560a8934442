import { messageOf } from '../../../core/common/error-text.ts';
import { Rollbacks } from '../rollbacks/rollbacks.ts';
import type { BootstrapState } from '../../../node/replica/bootstrap-state.ts';
import { invalid } from '../../../tab/api/cluster-error.ts';
import { REVISION_GAP } from '../contract/fingerprint.ts';
import type { AppHandle } from '../member/app-handle.ts';
import { NO_BASE, type Successor } from '../successors/lineage.ts';
import { RoomVisit } from '../successors/room-visit.ts';
import { PROBED_ROOMS } from '../successors/successor-announcer.ts';
import { waitWhileRunning } from '../successors/surviving-run.ts';
import { whyNotStartRoomAnew } from '../common/votes.ts';
import { noteMove } from './join-cluster.ts';
import { NO_LINK } from './join-other-side.ts';
import type { RecoveryDeps } from './recovery-deps.ts';
import { ReplicaSweep } from './replica-sweep.ts';

/** How long to look, at most, for a related cluster that has a quorum. */
const SEARCH_MS = 60_000;
const POLL_MS = 250;
/** How long to wait for a page's first message after it connects. */
const ANSWER_MS = 1500;
/**
 * Extra time to wait if a connected page has sent nothing. That page may have high latency, or may be another searching
 * tab, which only listens.
 */
const SILENCE_MS = 8000;

const NOT_RECORDED =
  'The new room was created, but this browser could not record the move, so the old link still opens the old room. Keep the new link.';

/**
 * Creates a successor from the newest reachable replica, and resolves with null (docs/decisions/recovery.md). If
 * `mayJoin` is true and there is something to join, nothing is created. The result is then the cluster to join, or
 * `other-copy` for a conflicting replica of this cluster.
 *
 * The initial state is written atomically before the browser records the room, so a crash in between leaves the tab in
 * the old room.
 */
export async function createSuccessor<V>(
  deps: RecoveryDeps<V>,
  mayJoin: boolean,
): Promise<Successor | 'other-copy' | null> {
  const { run, standIns } = deps;
  requireOutage(run);
  const ancestors = run.lineage.ancestors();
  if (mayJoin) await findRelative(deps, ancestors, run.lineage.earlierRooms);
  const agree = (): Promise<Successor | BootstrapState | null> =>
    run.survivors?.election.agree(() => standIns.isSearching, mayJoin) ?? run.bootstrapState();
  try {
    let agreed = await agree();
    // A tab without a replica, such as a new keeper, learns the room's ancestors only from another tab's state.
    if (mayJoin && ancestors.length === 0 && isStateOfSuccessor(agreed)) {
      const learned = await run.node.ancestorsIn(agreed);
      await findRelative(deps, learned, learned.toReversed());
      agreed = await agree();
    }
    if (agreed !== null && 'secret' in agreed) return agreed;
    const kind = mayJoin ? run.survivors?.forks.otherSide?.kind : undefined;
    if (kind === 'copied-browser') return 'other-copy';
    if (kind === 'restored-backup') throw invalid(NO_LINK);
    await createFrom(deps, agreed);
    return null;
  } finally {
    run.survivors?.election.giveUp();
  }
}

function isStateOfSuccessor(agreed: Successor | BootstrapState | null): agreed is BootstrapState {
  return agreed !== null && 'index' in agreed && agreed.index >= REVISION_GAP;
}

/**
 * Looks for a related cluster with a quorum, and records it as this cluster's successor. The search covers the
 * signaling rooms of this cluster's predecessors and of the other side of its fork. Those clusters cannot find this
 * one, because a cluster without a quorum does not announce itself. `ancestors` starts with the oldest room, and
 * `earlierRooms` with the latest.
 */
async function findRelative<V>(
  { tab, run, visits }: RecoveryDeps<V>,
  ancestors: readonly Successor[],
  earlierRooms: readonly Successor[],
): Promise<void> {
  const { lineage } = run;
  const { clock } = visits.platform;
  const onFound = (secret: string): void => {
    if (lineage.successor === null && secret !== tab.supervisor.keys.secret)
      lineage.setSuccessor({ secret, base: lineage.baseOf(secret) ?? NO_BASE });
  };
  const related = [ancestors.slice(0, 1), earlierRooms.slice(0, PROBED_ROOMS), lineage.fork ?? []];
  const rooms = [...new Set(related.flat().map(({ secret }) => secret))].map(
    (secret) =>
      new RoomVisit(visits, secret, {
        onMessage: (_page, message) => {
          if (message.type === 'successor' && message.isLive) onFound(message.secret);
          // A page that announces itself without a log has a quorum.
          if (message.type === 'presence' && message.log === null) onFound(secret);
        },
      }),
  );
  const deadline = clock.now() + SEARCH_MS;
  try {
    let endsAt = rooms.length === 0 ? 0 : deadline;
    const graceMs = (): number => (rooms.some((room) => room.awaitsMessage) ? SILENCE_MS : 0);
    while (clock.now() < endsAt + graceMs() && lineage.successor === null) {
      if (rooms.some((room) => room.isConnecting(['connected', 'connecting'].includes(run.signaling.state))))
        endsAt = Math.min(clock.now() + ANSWER_MS, deadline);
      await waitWhileRunning(run, POLL_MS);
    }
  } finally {
    for (const room of rooms) room.close();
  }
}

async function createFrom<V>(deps: RecoveryDeps<V>, agreed: BootstrapState | null): Promise<void> {
  const { tab, run, standIns } = deps;
  const { supervisor, catalog } = tab;
  const { platform } = tab.setup;
  const { secret: former, clusterId } = supervisor.keys;
  const unheard = [...standIns.broken.keys()];
  await standIns.close();
  const state = await newestState(run, agreed, unheard);
  const { state: initial, base, fingerprint } = await run.node.successorState(state, former);
  const sweep = new ReplicaSweep(platform, 'save');
  const saveOwnWrites = async (current: AppHandle): Promise<void> => {
    await sweep.examine(current, fingerprint);
    current.replica.checkSpace(sweep.results);
  };
  // Save rollbacks first: after a browser was restored or copied, even the newest log can lack another replica's
  // writes.
  await saveOwnWrites(run);
  requireOutage(run);
  try {
    await supervisor.startAnew(initial, {
      // Stop the node and check again, because a quorum may have briefly returned and accepted writes since the state
      // was captured.
      leave: async (last) => {
        await last.stopNode();
        await saveOwnWrites(last);
      },
      onCreated: (keys) => noteMove(deps, { former, keys, base, inherited: run.lineage.allPredecessors }),
    });
    if (supervisor.keys.secret === former) return;
    await new Rollbacks(platform.rollbacks, clusterId).carryTo(supervisor.keys.clusterId);
    if (await sweep.allowsRedirect()) await catalog.redirect(former, supervisor.keys.secret, sweep.examined);
  } catch (error) {
    if (supervisor.keys.secret === former || supervisor.run?.hasNode !== true) throw error;
    // Only warn. The successor is running and may have acknowledged writes, so the call must not report failure.
    deps.onNotice({ level: 'warning', text: `${NOT_RECORDED} ${messageOf(error)}` });
  }
}

function requireOutage({ status }: AppHandle): void {
  const rejection = whyNotStartRoomAnew(status);
  if (rejection !== null) throw invalid(rejection);
}

/**
 * Returns the newest state among `agreed` and the stored replicas of the `unheard` members, whose stand-ins failed. For
 * example, a removed member cannot run, but its replica may still be the newest.
 */
async function newestState(
  run: AppHandle,
  agreed: BootstrapState | null,
  unheard: readonly string[],
): Promise<BootstrapState> {
  let newest = agreed;
  for (const member of unheard) {
    const closed = await run.node.closedState(member);
    if (closed === null) continue;
    if (newest === null || (closed.term - newest.term || closed.index - newest.index) > 0) newest = closed;
  }
  if (newest === null) throw new Error('This tab holds no data to start from, or its node does not answer.');
  return newest;
}
