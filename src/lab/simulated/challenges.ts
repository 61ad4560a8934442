import { hasLog } from '../../harness/cluster/algorithms.ts';
import { snapshotIndex } from '../../core/raft/state.ts';
import type { SimNode } from '../../sim/nodes/node.ts';
import type { SteeredCall } from '../../sim/steered/calls.ts';
import { APPEND_BYTES, type SteeredRun } from '../../sim/steered/steered-run.ts';
import type { ChallengeCondition, Grade, ChallengeName } from '../model/simulation.ts';
import type { Setup } from '../../sim/steered/script.ts';

export interface Challenge {
  readonly name: ChallengeName;
  readonly setup: Setup;
  /** A solution must meet all of these conditions. */
  readonly conditions: readonly ChallengeCondition[];
}

const SAFE = ['noViolation', 'linearizable'] as const;
/** A disk latency longer than a round trip, so that a premature acknowledgement arrives before the write is durable. */
const SLOW_DISK_MS = 300;

/** Defines a challenge. Changing its setup invalidates all existing links to its solutions. */
function challenge(
  name: ChallengeName,
  conditions: readonly ChallengeCondition[],
  mutant: string | null = null,
  diskMs = 10,
): Challenge {
  const cluster = { seed: 1, nodes: 3, learners: 0, diskMs, appendBytes: APPEND_BYTES };
  return { name, conditions, setup: { kind: 'plain', name, ...cluster, mutant } };
}

export const CHALLENGES: readonly Challenge[] = [
  challenge('two-at-once', ['twoLeaders', ...SAFE]),
  challenge('shorter-log', ['shorterLogWins', ...SAFE]),
  challenge('unknown-write', ['unknownWrite', 'unknownIsRead', ...SAFE]),
  challenge('stale-read', ['acknowledged', 'staleRead', 'notLinearizable'], 'read-without-quorum'),
  challenge(
    'lost-write',
    ['acknowledged', 'leaderLacksWrite', 'staleRead', 'notLinearizable'],
    'ack-before-durable',
    SLOW_DISK_MS,
  ),
];

/** Finds a challenge by the setup's name alone, without comparing the other fields. */
export function challengeNamedBy(setup: Setup): Challenge | undefined {
  return CHALLENGES.find(({ name }) => setup.kind === 'plain' && name === setup.name);
}

/** Requires an exact match, because a link could combine a challenge's name with an easier setup. */
export function challengeOf(setup: Setup): Challenge | undefined {
  const named = challengeNamedBy(setup);
  const given = new Map(Object.entries(setup));
  return Object.entries(named?.setup ?? {}).every(([field, value]) => given.get(field) === value)
    ? named
    : undefined;
}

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

  grade(): Grade {
    const { calls, violation } = this.run;
    if (this.#ofHistory?.events !== calls.events)
      this.#ofHistory = { events: calls.events, met: this.#judge() };
    const met = new Set([...this.#seen, ...this.#ofHistory.met]);
    if (violation === null) met.add('noViolation');
    const conditions = this.challenge.conditions.map((id) => ({ id, isMet: met.has(id) }));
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
    const unknown = ended('write', 'unknown');
    const history = this.run.calls.verdict(isLinearizableCall);
    const { verdict } = history;
    // A write took effect if a read returned its value, and the history is not linearizable without that write.
    const hasHappened = (write: SteeredCall): boolean =>
      reads.some(({ key, value }) => key === write.key && value === write.value) &&
      this.run.calls.verdict((call) => call !== write && isLinearizableCall(call)).verdict ===
        'not linearizable';
    const holds = {
      linearizable: verdict === 'linearizable',
      notLinearizable: verdict === 'not linearizable',
      acknowledged: ended('write', 'ok').length > 0,
      staleRead: verdict === 'not linearizable' && history.isStale,
      unknownWrite: unknown.length > 0,
      unknownIsRead: verdict === 'linearizable' && unknown.some(hasHappened),
    };
    return (Object.keys(holds) as (keyof typeof holds)[]).filter((id) => holds[id]);
  }
}

/** Excludes local reads, which may be stale, and ABD calls. */
function isLinearizableCall({ kind, algorithm }: SteeredCall): boolean {
  return kind !== 'local-read' && hasLog(algorithm);
}

/** The last index in a node's log. For a crashed node, only the entries on disk count. */
function lengthOf({ isUp, raft, disk }: SimNode): number {
  return isUp ? raft.log.lastIndex : (disk.image.entries.at(-1)?.index ?? snapshotIndex(raft));
}
