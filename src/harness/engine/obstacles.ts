import type { TestObstacle } from './report.ts';
import type { ClusterCondition, MemberAction } from '../cluster/cluster-port.ts';
import { RULE_PREFIX } from './catalog.ts';

type Halt = Exclude<ClusterCondition['nodes'][number]['state'], 'running'>;

const KINDS = { paused: 'pause', stopped: 'crash', asleep: 'asleep', gone: 'closed' } as const;
/** The states that a member may report after each test action. A restarting node also disconnects briefly. */
const STATES_AFTER: Partial<Record<MemberAction, readonly Halt[]>> = {
  pause: ['paused'],
  resume: ['paused'],
  crash: ['stopped', 'gone'],
  restart: ['stopped', 'gone'],
};
/** How long a member may take to recover from a fault that the test injected. */
const RETURN_MS = 20_000;
/** How far the reports of another tab may lag behind. */
const REPORT_LAG_MS = 2000;

/** A state that the test itself has caused. */
interface Expected {
  readonly member: string;
  readonly state: Halt;
  /** The member on which the test has acted. */
  readonly target: string;
  /** The time until which the state is expected, or Infinity if the test has not ended the fault yet. */
  untilMs: number;
}

/** Detects obstacles, which are faults that the test did not inject. */
export class ObstacleFinder {
  #expected: Expected[] = [];
  /** The members to monitor: all voters, and any learner whose tab was open at some point during the run. */
  readonly #members = new Set<string>();
  #own: ClusterCondition['status'] | null = null;

  constructor(private readonly neededTabs: number) {}

  /**
   * Records the states that an action is expected to cause. Call this before the action, and call the returned function
   * if the action fails.
   */
  onAction(action: MemberAction, target: string, nowMs: number): () => void {
    const untilMs = action === 'pause' || action === 'crash' ? Infinity : nowMs + RETURN_MS;
    const added = (STATES_AFTER[action] ?? []).flatMap((state) => {
      // While this tab's own node restarts, all other members appear to be gone.
      const members = state === 'gone' && target === this.#own?.name ? [...this.#members] : [target];
      return members.map((member) => ({ member, state, target, untilMs }));
    });
    const isKept = (one: Expected): boolean => one.target !== target || one.untilMs !== Infinity;
    this.#expected = [...this.#expected.filter(isKept), ...added];
    return () => {
      this.#expected = this.#expected.filter((one) => !added.includes(one));
    };
  }

  find({ status, rules, nodes, isTakenOver }: ClusterCondition, nowMs: number): TestObstacle[] {
    if (isTakenOver === true) return [{ kind: 'replaced', member: null }];
    const ofRules = obstaclesOfRules(rules.map(({ id }) => id));
    // This tab's node is still starting and does not know the members yet, so only the rules can be checked.
    if (status.name === null && status.role !== 'observer') {
      this.#awaitOwnStart(nowMs);
      return ofRules;
    }
    this.#own ??= status;
    if (status.clusterId !== this.#own.clusterId || status.memberId !== this.#own.memberId)
      return [{ kind: 'replaced', member: this.#own.name }];
    for (const { name, kind } of status.members) if (kind === 'voter') this.#members.add(name);
    for (const { name, state } of nodes) if (state !== 'gone') this.#members.add(name);
    const ofNodes = this.#halted(nodes, nowMs);
    if (this.#members.size < this.neededTabs) ofNodes.push({ kind: 'too-few', member: null });
    return [...ofRules, ...ofNodes];
  }

  /**
   * Extends the deadlines of the states caused by restarting this tab's node. A stale view from before the restart may
   * have wrongly shown that all members had recovered.
   */
  #awaitOwnStart(nowMs: number): void {
    for (const one of this.#expected)
      if (one.target === this.#own?.name) one.untilMs = Math.max(one.untilMs, nowMs + RETURN_MS);
  }

  #halted(nodes: ClusterCondition['nodes'], nowMs: number): TestObstacle[] {
    this.#expected = this.#expected.filter(({ untilMs }) => untilMs > nowMs);
    return [...this.#members].flatMap((member) => {
      const state = nodes.find(({ name }) => name === member)?.state ?? 'gone';
      const expected = this.#expected.filter((one) => one.member === member);
      if (state !== 'running')
        return expected.some((one) => one.state === state) ? [] : [{ kind: KINDS[state], member }];
      for (const one of expected)
        if (one.untilMs !== Infinity) one.untilMs = Math.min(one.untilMs, nowMs + REPORT_LAG_MS);
      return [];
    });
  }
}

/** One obstacle for each member that is cut off, and one for all other rules. */
function obstaclesOfRules(ids: readonly string[]): TestObstacle[] {
  const members = ids
    .filter((id) => !id.startsWith(RULE_PREFIX))
    .map((id) => /^isolate:(.+):(?:in|out)$/.exec(id)?.[1] ?? null);
  return [...new Set(members)].map((member) => ({ kind: member === null ? 'rule' : 'isolate', member }));
}

const CLAUSES: Record<TestObstacle['kind'], string> = {
  isolate: 'was cut off',
  rule: 'a fault rule was active',
  pause: 'was paused',
  crash: 'had crashed',
  asleep: 'was asleep',
  closed: 'was closed or unreachable',
  replaced: 'was wiped or left the cluster',
  'too-few': 'too few tabs were open',
};

function clauseOf({ kind, member }: TestObstacle): string {
  if (member !== null) return `${member} ${CLAUSES[kind]}`;
  return kind === 'replaced' ? 'this tab no longer runs its node' : CLAUSES[kind];
}

/** Builds a report's `error`. `symptom` is the error that ended the run, unless an obstacle ended it directly. */
export function describeObstacles(obstacles: readonly TestObstacle[], symptom?: string): string {
  const clauses = obstacles.map(clauseOf);
  const start =
    symptom === undefined
      ? 'The test could not finish, because'
      : `${symptom.replace(/\.$/, '')}. During the run,`;
  return `${start} ${clauses.join(' and ')}. The test did not cause that.`;
}
