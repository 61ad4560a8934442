import { operationsOf } from '../../../instruments/check/history/history.ts';
import { checkOperations, type Verdict } from '../../../instruments/check/linearizability.ts';
import { snapshotIndex } from '../../../core/raft/state.ts';
import type { SimNode } from '../../../sim/nodes/node.ts';
import type { SteeredCall } from '../../../sim/steered/calls.ts';
import type { Act } from '../../../sim/steered/script.ts';
import type { SteeredRun } from '../../../sim/steered/steered-run.ts';
import type { ChallengeCondition, Grade } from '../../model/grade.ts';
import type { Challenge } from './catalog.ts';

/** How many times the checker may read its clock. A limit in real time would make the grade depend on the machine. */
const CHECKER_BUDGET = 100;

/**
 * Grades one run of a challenge. It inspects the cluster after every event, so the grade does not depend on the
 * playback speed. Create it before the run's first event.
 */
export class Grader {
  /** The conditions that have held at some moment. */
  readonly #seen = new Set<ChallengeCondition>();
  /** The terms whose leader has been examined. */
  readonly #terms = new Set<number>();
  #ofHistory: { readonly events: number; readonly met: readonly ChallengeCondition[] } | null = null;

  constructor(
    private readonly challenge: Challenge,
    private readonly run: SteeredRun,
  ) {
    run.onStep = () => this.#look();
  }

  /** `acts` lists the user's actions up to the current position. */
  grade(acts: readonly Act[]): Grade {
    const { calls, violation } = this.run;
    if (this.#ofHistory?.events !== calls.events)
      this.#ofHistory = { events: calls.events, met: this.#judge() };
    const met = new Set([...this.#seen, ...this.#ofHistory.met]);
    if (violation === null) met.add('noViolation');
    const conditions = this.challenge.conditions.map((id) => ({ id, isMet: met.has(id) }));
    if (!acts.every(isRecordedInFull)) conditions.push({ id: 'singleCalls', isMet: false });
    return {
      name: this.challenge.name,
      conditions,
      isSolved: conditions.every(({ isMet }) => isMet),
      writes: calls.all.filter(({ kind }) => kind === 'write').length,
    };
  }

  #look(): void {
    const nodes = this.run.world.members();
    const leaders = nodes.filter(({ isUp, raft }) => isUp && raft.role === 'leader');
    if (leaders.length > 1) this.#seen.add('twoLeaders');
    for (const { id, raft } of leaders) {
      const { log } = raft;
      for (const { index, term } of this.run.calls.entries.values())
        if (term < raft.term && index > snapshotIndex(raft) && log.termAt(index) !== term)
          this.#seen.add('leaderLacksWrite');
      if (this.#terms.has(raft.term)) continue;
      this.#terms.add(raft.term);
      // Exclude the entries that the leader has appended since its election.
      let length = log.lastIndex;
      while (log.termAt(length) === raft.term) length -= 1;
      if (nodes.some((node) => node.id !== id && lengthOf(node) > length)) this.#seen.add('shorterLogWins');
    }
  }

  #judge(): ChallengeCondition[] {
    const calls = this.run.calls.all.filter(isLinearizableCall);
    const ended = (kind: SteeredCall['kind'], outcome: string): SteeredCall[] =>
      calls.filter((call) => call.kind === kind && call.answer?.outcome === outcome);
    const reads = ended('read', 'ok');
    const acknowledged = ended('write', 'ok');
    const unknown = ended('write', 'unknown');
    const verdict = this.#verdict();
    // A write took effect if a read returned its value, and the history is not linearizable without that write.
    const hasHappened = (write: SteeredCall): boolean =>
      reads.some(({ key, value }) => key === write.key && value === write.value) &&
      this.#verdict(write) === 'not linearizable';
    const holds = {
      linearizable: verdict === 'linearizable',
      notLinearizable: verdict === 'not linearizable',
      acknowledged: acknowledged.length > 0,
      staleRead: reads.some((read) => isStale(read, acknowledged, calls)),
      unknownWrite: unknown.length > 0,
      unknownIsRead: verdict === 'linearizable' && unknown.some(hasHappened),
    };
    return (Object.keys(holds) as (keyof typeof holds)[]).filter((id) => holds[id]);
  }

  #verdict(without?: SteeredCall): Verdict {
    const history = operationsOf(
      this.run.calls.history((call) => call !== without && isLinearizableCall(call)),
    );
    if (!history.ok) return 'unknown';
    let looks = 0;
    const limits = { timeLimitMs: CHECKER_BUDGET, explainLimitMs: 0, now: () => (looks += 1) };
    return checkOperations(history.operations, limits).verdict;
  }
}

/** Excludes local reads, which may be stale, and ABD calls. */
function isLinearizableCall({ kind, algorithm }: SteeredCall): boolean {
  return kind !== 'local-read' && algorithm === 'raft';
}

/**
 * Whether the history can represent this action exactly. It records only one key per call, so a larger transaction
 * could make the checker report a false violation.
 */
function isRecordedInFull(act: Act): boolean {
  if (act[0] === 'write') return act[2].length === 1 && act[2][0]?.op === 'SET';
  return act[0] !== 'read' || act[2].length === 1;
}

/** The last index in a node's log. For a crashed node, only the entries on disk count. */
function lengthOf({ isUp, raft, disk }: SimNode): number {
  return isUp ? raft.log.lastIndex : (disk.image.entries.at(-1)?.index ?? snapshotIndex(raft));
}

/** Whether a write was acknowledged before the read began, and the read has returned an older value. */
function isStale(
  read: SteeredCall,
  acknowledged: readonly SteeredCall[],
  calls: readonly SteeredCall[],
): boolean {
  const sources = calls.filter(
    (call) =>
      call.kind === 'write' && call.key === read.key && call.value === read.value && !precedes(read, call),
  );
  return acknowledged.some(
    (write) =>
      write.key === read.key && precedes(write, read) && sources.every((source) => precedes(source, write)),
  );
}

function precedes(call: SteeredCall, later: SteeredCall): boolean {
  return call !== later && call.answer !== null && call.answer.ms <= later.askedMs;
}
