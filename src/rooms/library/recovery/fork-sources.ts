import type { AppHandle } from '../member/app-handle.ts';
import type { ForkSources } from '../status/status-sources.ts';
import { compareLogs } from '../common/votes.ts';

/** Collects the information about successors and forks for the status. `run` is null if no node is running. */
export function forkSourcesOf(run: AppHandle | null): ForkSources {
  const otherSide = run?.survivors?.forks.otherSide ?? null;
  const destination = run?.destination ?? null;
  const newestLog = run?.newestLog ?? null;
  return {
    reported: run?.lineage.isForked === true ? run.lineage.record.kind : null,
    otherSide,
    knowsSuccessor: destination !== null && (otherSide?.prevails === true || run?.lineage.successor !== null),
    isSuccessorOlder: newestLog !== null && compareLogs(newestLog, destination?.base ?? newestLog) > 0,
    hasSeveralSides: (run?.survivors?.forks.sides.all.length ?? 0) > 1,
    move: run && moveOf(run),
  };
}

function moveOf({ replica, destination, lineage, status, survivors }: AppHandle): ForkSources['move'] {
  if (replica.sourcePage !== null) return 'drop-writes';
  if (destination === null) return null;
  if (lineage.hasFailed(destination.secret, 'behind')) {
    if (status?.hasQuorum !== true) return 'start-anew';
    if (survivors?.forks.ranksByGeneration === true) return 'follow-message';
  }
  return lineage.hasFailed(destination.secret, 'newer-copy') ? 'drop-writes' : 'join-other-side';
}
