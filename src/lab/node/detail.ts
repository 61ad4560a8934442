import type { Found } from '../../core/abd/register.ts';
import type { MemberId } from '../../core/common/ids.ts';
import { electorates, findMember } from '../../core/raft/configuration.ts';
import type { RaftLog } from '../../core/raft/log.ts';
import { configurationInForce, snapshotIndex, type Raft } from '../../core/raft/state.ts';
import type { RegisterObserver } from '../../instruments/register-watch.ts';
import type { LogSummary, NodeDetail, RegisterDetail, Tagged, Voters } from './contract.ts';
import { MAX_TEXT_LENGTH } from './shorten.ts';

/** A log summary includes at most this many runs of equal terms, and omits older ones. */
const MAX_TERM_RUNS = 64;

type NameOf = (id: MemberId) => string | null;

/** A server's state as in Figure 2. `deferredTicks` counts elapsed ticks that the core has not received yet. */
export function detailOf(raft: Raft, deferredTicks: number, nameOf: NameOf): NodeDetail {
  const { votedFor, leadership, role } = raft;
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
    ...((role === 'candidate' || role === 'preCandidate') && {
      campaign: {
        isPreVote: role === 'preCandidate',
        granted: [raft.id, ...grantedByOthers(raft)].map(named),
      },
    }),
  };
}

function grantedByOthers({ id, election }: Raft): MemberId[] {
  return election.votes.flatMap(({ voter, granted }) => (granted && voter !== id ? voter : []));
}

export function votersOf(raft: Raft, nameOf: (id: MemberId) => string): Voters {
  const [current = [], outgoing] = electorates(configurationInForce(raft).configuration);
  return { current: current.map(nameOf), outgoing: outgoing?.map(nameOf) ?? null };
}

/** An ABD replica's state, for the diagram. */
export function registersOf({ held, hasMore, operation }: RegisterObserver, nameOf: NameOf): RegisterDetail {
  const named = (id: MemberId): string => nameOf(id) ?? id;
  const tagged = ({ tag, value }: Found): Tagged => ({
    value: value?.slice(0, MAX_TEXT_LENGTH) ?? null,
    counter: tag.counter,
    writer: named(tag.writer),
  });
  return {
    held: held.map((register) => ({ key: register.key.slice(-MAX_TEXT_LENGTH), ...tagged(register) })),
    hasMore,
    operation: operation && {
      kind: operation.kind,
      key: operation.key.slice(-MAX_TEXT_LENGTH),
      queried: [...operation.queried].map(named),
      storing: operation.storing && tagged(operation.storing),
      stored: [...operation.stored].map(named),
      outcome: operation.outcome,
    },
  };
}

/** The election timer's state. Returns null for leaders and non-voters, which do not start elections. */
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

/** Finds the runs of entries with equal terms. Binary search works because terms never decrease along a log. */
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
