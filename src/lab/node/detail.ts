import type { MemberId } from '../../core/ids.ts';
import { findMember } from '../../core/raft/configuration.ts';
import type { RaftLog } from '../../core/raft/log.ts';
import { configurationInForce, snapshotIndex, type Raft } from '../../core/raft/state.ts';
import type { LogSummary, NodeDetail } from './contract.ts';

/** The runs of equal terms in a summary of a log. Older runs are left out. */
const MAX_TERM_RUNS = 64;

type NameOf = (id: MemberId) => string | null;

/**
 * The state of a server as Figure 2 describes it. `deferredTicks`: ticks that have passed without the core being told.
 */
export function detailOf(raft: Raft, deferredTicks: number, nameOf: NameOf): NodeDetail {
  const { votedFor, leadership } = raft;
  const named = (id: MemberId): string => nameOf(id) ?? id;
  return {
    votedFor: votedFor === null ? null : named(votedFor),
    timer: timerOf(raft, deferredTicks),
    log: summaryOf(raft),
    progress: [...(leadership?.progress ?? [])].map(([id, { state, matchIndex, nextIndex }]) => ({
      name: named(id),
      state,
      matchIndex,
      nextIndex,
    })),
  };
}

/** Only a server that may be elected has an election timer, and a leader needs none. */
function timerOf(raft: Raft, deferredTicks: number): NodeDetail['timer'] {
  const isVoter = findMember(configurationInForce(raft).configuration, raft.id)?.kind === 'voter';
  if (!isVoter || raft.leadership !== null) return null;
  const { options } = raft;
  const { elapsedTicks, timeoutTicks } = raft.election;
  return {
    elapsedMs: (elapsedTicks + deferredTicks) * options.tickMs,
    timeoutMs: timeoutTicks * options.tickMs,
  };
}

function summaryOf(raft: Raft): LogSummary {
  const { log, commitIndex, appliedIndex } = raft;
  const { durableIndex } = raft.disk;
  return {
    first: log.firstIndex,
    last: log.lastIndex,
    snapshotIndex: snapshotIndex(raft),
    commitIndex,
    appliedIndex,
    durableIndex,
    terms: termRuns(log),
  };
}

/** Finds the start of each run by bisection, because terms never decrease along a log. */
function termRuns(log: RaftLog): [number, number][] {
  const runs: [number, number][] = [];
  let last = log.lastIndex;
  while (last >= log.firstIndex && runs.length < MAX_TERM_RUNS) {
    const term = log.termAt(last) ?? 0;
    let low = log.firstIndex;
    let high = last;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((log.termAt(middle) ?? 0) < term) low = middle + 1;
      else high = middle;
    }
    runs.unshift([low, term]);
    last = low - 1;
  }
  return runs;
}
