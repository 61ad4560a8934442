import type { FaultRule } from '../../shared/config/fault-rule.ts';
import type { TestObstacle } from './report.ts';
import type { LinkCounters, Status } from '../cluster/api.ts';
import type { ClusterCondition, ClusterPort, MemberAction } from '../cluster/cluster-port.ts';
import { runChartOf, type RunChart, type FaultPeriod, type TimedRequest } from './run-chart.ts';
import type { Method } from '../cluster/endpoint.ts';
import { ObstacleFinder } from './obstacles.ts';
import { RULE_PREFIX } from './catalog.ts';

/** A test gives up if it gets no response for this long while an obstacle is present. */
const STALL_MS = 10_000;
const DRAWN_METHODS: readonly Method[] = [
  'raft.get',
  'raft.transact',
  'abd.get',
  'abd.put',
  'custom.get',
  'custom.put',
  'custom.cas',
  'custom.invoke',
];
/** Faults that have no duration. */
const INSTANT_KINDS: readonly string[] = ['restart', 'campaign'];

/** `toMs` is Infinity while the fault is active. */
type OpenPeriod = Omit<FaultPeriod, 'toMs'> & { toMs: number };

/** Wraps a cluster port to record a run's requests and faults, and to detect external faults (obstacles). */
export class WatchedPort implements ClusterPort {
  readonly #finder: ObstacleFinder;
  readonly #requests: TimedRequest[] = [];
  readonly #faults: OpenPeriod[] = [];
  /** The test's faults that have been observed in the cluster. If one later disappears, it counts as healed. */
  readonly #shown = new Set<OpenPeriod>();
  readonly #obstacles: (OpenPeriod & TestObstacle)[] = [];
  /**
   * The time at which each member was last seen, used as the start of the obstacle if its tab closes. The detection
   * time would be inaccurate, because detection is delayed while the test restarts a node.
   */
  readonly #heardAtMs = new Map<string | null, number>();
  #answeredAtMs = performance.now();

  constructor(
    private readonly port: ClusterPort,
    neededTabs: number,
  ) {
    this.#finder = new ObstacleFinder(neededTabs);
  }

  status(): Promise<Status> {
    return this.port.status();
  }

  links(): Promise<LinkCounters[]> {
    return this.port.links();
  }

  setRules(rules: readonly FaultRule[]): Promise<void> {
    return this.port.setRules(rules);
  }

  clearRules(ids: readonly string[]): Promise<void> {
    return this.port.clearRules(ids);
  }

  async call(member: string, method: Method, args: readonly unknown[]): Promise<unknown> {
    const fromMs = performance.now();
    const result = await this.port.call(member, method, args);
    const { ok, outcome, code } = result as { ok?: boolean; outcome?: string; code?: string };
    const isAnswered = ok === true || outcome === 'ok' || code === 'assertion';
    if (isAnswered) this.#answeredAtMs = performance.now();
    if (DRAWN_METHODS.includes(method))
      this.#requests.push({ member, fromMs, toMs: performance.now(), isAnswered });
    return result;
  }

  async act(action: MemberAction, member: string): Promise<void> {
    const takeBack = this.#finder.onAction(action, member, performance.now());
    try {
      await this.port.act(action, member);
    } catch (error) {
      takeBack();
      throw error;
    }
  }

  onFault(kind: string, member: string | null): () => void {
    const fromMs = performance.now();
    const toMs = INSTANT_KINDS.includes(kind) ? fromMs : Infinity;
    const fault = { kind, member, isOfTest: true, fromMs, toMs };
    this.#faults.push(fault);
    return () => void (fault.toMs = Math.min(fault.toMs, performance.now()));
  }

  onRepaired(): void {
    for (const fault of this.#faults.filter(lasts)) fault.toMs = performance.now();
  }

  /** Returns the current obstacles: the faults in `condition` that the test did not inject. */
  look(condition: ClusterCondition): TestObstacle[] {
    const nowMs = performance.now();
    for (const fault of this.#faults.filter(lasts)) {
      if (isInForce(fault, condition)) this.#shown.add(fault);
      else if (this.#shown.has(fault)) fault.toMs = nowMs;
    }
    const found = this.#finder.find(condition, nowMs);
    const before = this.#obstacles.filter(lasts);
    for (const obstacle of before) if (!includes(found, obstacle)) obstacle.toMs = nowMs;
    for (const { name, state } of condition.nodes) if (state !== 'gone') this.#heardAtMs.set(name, nowMs);
    for (const obstacle of found.filter((one) => !includes(before, one))) {
      const fromMs = obstacle.kind === 'closed' ? (this.#heardAtMs.get(obstacle.member) ?? nowMs) : nowMs;
      this.#obstacles.push({ ...obstacle, isOfTest: false, fromMs, toMs: Infinity });
    }
    return found;
  }

  /** Whether an obstacle prevents the test from continuing. */
  get isBlocked(): boolean {
    const isStalledSince = (ms: number): boolean =>
      performance.now() - Math.max(ms, this.#answeredAtMs) >= STALL_MS;
    return this.#obstacles
      .filter(lasts)
      .some(({ kind, fromMs }) => kind === 'replaced' || isStalledSince(fromMs));
  }

  /** The run's distinct obstacles, excluding those that were healed before its first request. */
  get obstacles(): TestObstacle[] {
    const startMs = this.#requests[0]?.fromMs ?? Infinity;
    const met: TestObstacle[] = [];
    for (const { kind, member, toMs } of this.#obstacles)
      if (toMs >= startMs && !includes(met, { kind, member })) met.push({ kind, member });
    return met;
  }

  get chart(): RunChart | null {
    const faults = [...this.#faults, ...this.#obstacles].sort((one, other) => one.fromMs - other.fromMs);
    return runChartOf(this.#requests, faults, performance.now());
  }
}

function lasts({ toMs }: OpenPeriod): boolean {
  return toMs === Infinity;
}

function includes(obstacles: readonly TestObstacle[], { kind, member }: TestObstacle): boolean {
  return obstacles.some((other) => other.kind === kind && other.member === member);
}

function isInForce({ kind, member }: FaultPeriod, { rules, nodes }: ClusterCondition): boolean {
  if (kind === 'pause' || kind === 'crash')
    return nodes.some(({ name, state }) => name === member && state !== 'running');
  return rules.some(({ id }) => id.startsWith(RULE_PREFIX));
}
