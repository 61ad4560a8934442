import type { HistoryEvent } from '../../instruments/check/history/history.ts';
import { Recorder } from '../../instruments/check/history/recorder.ts';
import type { Lock } from '../../tab/index.ts';
import type { StoredChange } from '../../core/kv/history.ts';
import { nextTask } from '../../node/storage/tasks.ts';
import type { AssembledParts } from '../common/assembled-parts.ts';
import type { SimNode } from '../nodes/node.ts';
import type { Process, Scheduler } from '../common/scheduler.ts';
import { VirtualTime } from '../threads/virtual-time.ts';
import { App } from '../workload/app.ts';
import { KeyClient, KEYS } from '../workload/key-client.ts';
import { LockClient } from '../workload/lock-client.ts';
import { Referee, type Invariant } from '../workload/referee.ts';
import { Tokens } from '../workload/tokens.ts';
import { WatchClient } from '../workload/watch-client.ts';
import { LockClaims } from './claims.ts';
import { NodePage } from './page.ts';
import { recorded } from './recorded.ts';
import { INVARIANTS, type InvariantName } from '../common/invariant-names.ts';

export interface CoordinationParts {
  readonly seed: number;
  /** The calls of the clients, and their outcomes. */
  readonly history: HistoryEvent[];
  readonly scheduler: Scheduler;
  /** Clients use only locks and are mostly idle, so there are long pauses between log entries. */
  readonly isQuiet: boolean;
  /** Counts an event for the coverage of a sweep. */
  readonly count: (what: string) => void;
  /** All running nodes. */
  nodes(): readonly SimNode[];
  readonly violate: (invariant: InvariantName, detail: string) => void;
}

/** A lock's holder writes its token to the key made of this prefix and the lock's name. */
const GUARDED = 'guarded/';
const POLL_MS = 200;
/** Lock clients pause this many times longer than in whole tabs, because there are more nodes than tabs. */
const SLOWDOWN = 4;
/** In a quiet run, clients are idle for the first part of each period. */
const QUIET_MS = { period: 30_000, rest: 22_000 };

/** Maps the clients' invariants to their names in this workload, where those differ. */
const NAMES: Partial<Record<Invariant, InvariantName>> = {
  watch: 'a watch sees exactly the committed changes',
  mirror: 'a watch sees exactly the committed changes',
  outcome: 'an answer names the revision',
};

/** Gives each node a page with the library's clients, and checks locks, leases and revisions inside the nodes. */
export class Coordination extends Referee {
  readonly #claims: LockClaims;
  readonly #tokens = new Tokens();
  readonly #pages = new Map<Process, NodePage>();
  /**
   * The pages whose node the user has paused. A paused node rejects calls, and the rejection may arrive after the
   * pause.
   */
  readonly #paused = new Set<NodePage>();
  /** For each node's state, the locks that its current entry has changed. */
  readonly #changed = new Map<object, Set<string>>();
  #hasPageRun = false;
  #recorders = 0;

  constructor(private readonly parts: CoordinationParts) {
    super(new VirtualTime(parts.seed ^ 0xc00d, undefined, parts.scheduler));
    this.time.fail = (error) => this.check(false, 'uncaught', String(error));
    // Any call may fail, because a minority may stay faulty until the end.
    this.onFault(Infinity);
    this.oracle.onChange = (change) => this.#checkFence(change);
    this.#claims = new LockClaims({ ...parts, createRecorder: () => this.#createRecorder('lock') });
  }

  get operations(): number {
    return (this.coverage.get('call') ?? 0) + (this.coverage.get('lock requested') ?? 0);
  }

  get acknowledged(): number {
    return (this.coverage.get('answer') ?? 0) + (this.coverage.get('lock granted') ?? 0);
  }

  override check(holds: boolean, invariant: Invariant, detail: string): void {
    if (!holds) this.parts.violate(NAMES[invariant] ?? INVARIANTS[invariant], detail);
  }

  /** `name` is unique to this run of the node. */
  onAssembled(name: string, assembled: AssembledParts): void {
    const { values, driver } = assembled.node;
    this.oracle.follow(assembled.node);
    this.#claims.follow(assembled);
    const upgrade = values.upgrade.bind(values);
    values.upgrade = (from, to, revision) => {
      upgrade(from, to, revision);
      if (values.hasRevisions) this.parts.count('revisions begin');
    };
    const end = values.end.bind(values);
    values.end = (sessions, revision) => {
      this.#onEnd(sessions);
      end(sessions, revision);
    };
    const { onLock } = values;
    const changed = new Set<string>();
    this.#changed.set(values, changed);
    values.onLock = (lock, ids) => {
      if (lock !== null) changed.add(lock);
      onLock(lock, ids);
    };
    const page = new NodePage(this.time, assembled, () => (this.#hasPageRun = true));
    this.#pages.set(assembled.process, page);
    const pause = driver.pause.bind(driver);
    driver.pause = () => {
      this.#paused.add(page);
      pause();
    };
    // Start the clients only once the cluster version supports revisions and locks.
    const start = (): unknown => (values.hasRevisions ? this.#start(name, page) : page.after(POLL_MS, start));
    page.after(0, start);
  }

  /** Called after a node has applied an entry. Checks the queues of the locks that the entry changed. */
  onApply({ values }: SimNode): void {
    const changed = this.#changed.get(values);
    for (const name of changed ?? []) this.#claims.checkQueue(name, values.locks.queueOf(name));
    changed?.clear();
  }

  /**
   * Waits for pending promises after an event. If a page has run, this waits for a new task, because the page's promise
   * chains can have any length. Otherwise one microtask is enough for a node to send its responses.
   */
  idle(): Promise<void> {
    if (!this.#hasPageRun) return Promise.resolve();
    this.#hasPageRun = false;
    return 'setImmediate' in globalThis ? new Promise((resolve) => setImmediate(resolve)) : nextTask();
  }

  /**
   * Runs the final checks. The `healthy` nodes have had no faults and no new calls for a long time. So they must have
   * applied everything, and have released what the other nodes owned.
   */
  finish(healthy: readonly SimNode[]): void {
    const { violate } = this.parts;
    const alive = new Set(healthy.map(({ lease }) => lease.id));
    for (const { id, values } of healthy) {
      if (!values.hasRevisions) violate('liveness', `${id} does not track revisions`);
      for (const [key] of values.entries()) {
        const { owner = 0, value, created, modified, version } = values.item(key) ?? {};
        const found = JSON.stringify({ value, created, modified, version });
        const known = JSON.stringify(this.oracle.items.get(key));
        if (found !== known)
          violate(
            'each key knows its revisions',
            `${id} has "${key}" as ${found}, but the log says ${known}`,
          );
        if (owner !== 0 && !alive.has(owner))
          violate('what a tab owns goes with it', `"${key}" outlives session ${owner}`);
      }
      for (const [name, queue] of values.locks.queues())
        for (const { owner } of queue)
          violate(
            'what a tab owns goes with it',
            `session ${owner} still ${alive.has(owner) ? 'keeps' : 'outlives its tab with'} "${name}"`,
          );
    }
    for (const { name, token } of healthy.length > 0 ? this.#claims.active : [])
      violate(
        'who has lost a lock is told',
        `"${name}" is free, but a client still holds it with token ${token}`,
      );
    // End the pages of unhealthy nodes, whose calls may never settle.
    for (const [process, page] of this.#pages)
      if (!healthy.some((node) => node.process === process)) page.kill();
    for (const check of this.finalChecks) check();
  }

  /** Whether `finish` has ended the page of this node. */
  hasEndedPageOf({ process }: SimNode): boolean {
    return this.#pages.get(process)?.isAlive === false;
  }

  #start(name: string, page: NodePage): void {
    const cluster = recorded(page, () => this.#createRecorder(name));
    const app = new App(name, page, cluster, this);
    for (const prefix of ['', KEYS]) void app.repeat([1, 3000], () => new WatchClient(app, prefix).run());
    // Make one call at a time, because bursts would leave more unknown outcomes than the checker can search.
    const keys = new KeyClient(app);
    if (!this.parts.isQuiet) void app.repeat([1, 2500], () => keys.call());
    const holder = new App(name, page, cluster, this);
    holder.stretch = (pauseMs) => this.#stretch(pauseMs);
    // Accept errors that normally do not end a lock request: some seeds allow only one request in flight, and this page
    // gets no new node when its member is removed.
    holder.isFinal = ({ code }) =>
      code === 'overloaded' || code === 'not-a-member' || (code === 'not-running' && this.#paused.has(page));
    const locks = new LockClient(holder, this.#tokens, (lock) => writeGuarded(holder, lock));
    locks.maxPending = 2;
  }

  #stretch(drawnMs: number): number {
    const pauseMs = SLOWDOWN * drawnMs;
    const restMs = QUIET_MS.rest - ((this.time.now + pauseMs) % QUIET_MS.period);
    return pauseMs + (this.parts.isQuiet ? Math.max(0, restMs) : 0);
  }

  #createRecorder(client: string): Recorder {
    this.#recorders += 1;
    return new Recorder(`${client} (${this.#recorders})`, this.parts.history, () => this.time.now);
  }

  #checkFence({ key, value, previous }: StoredChange): void {
    if (key.startsWith(GUARDED) && Number(value) < Number(previous))
      this.parts.violate('tokens keep late writers out', `"${key}" was ${previous}, and then ${value}`);
  }

  /**
   * Checks that no node still relies on a session that the log has ended. Frozen nodes are exempt, because they cannot
   * notice the expiry.
   */
  #onEnd(sessions: readonly number[]): void {
    this.parts.count('session ended');
    for (const node of this.parts.nodes()) {
      const { id } = node.lease;
      if (id === null || !sessions.includes(id) || node.process.isFrozen) continue;
      this.parts.violate('a session lives as long as its tab', `${node.id} still relies on session ${id}`);
    }
  }
}

function writeGuarded(app: App, { name, mode, token }: Lock): void {
  if (mode === 'shared') return;
  const then = [{ put: `${GUARDED}${name}`, value: String(token) }];
  void app.call(`write under ${name}`, app.cluster.transact({ if: [{ lock: name, token }], then }));
}
