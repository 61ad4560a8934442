import type { FaultRule, Failure, LabInstruction, ReadResult, WriteResult } from '../model/api.ts';
import type { ClusterPort } from '../../harness/cluster/cluster-port.ts';
import type { Endpoint } from '../../harness/cluster/endpoint.ts';
import { messageOf } from '../../core/common/error-text.ts';
import { sleep, systemClock, type Clock } from '../../shared/base/clock.ts';
import { timeOf, type FollowCall, type PageView, type Picture } from '../model/view.ts';
import { LESSON_KEY } from '../../shared/base/script-keys.ts';
import { LESSON_VOTERS } from './catalog.ts';
import { LESSON_RULE_PREFIX } from '../model/script-rules.ts';
import { Inconclusive, ScriptDriver, STEP_MS } from '../../harness/cluster/script-driver.ts';
import {
  actorIn,
  describeScene,
  disorderIn,
  holders,
  leaderIn,
  sceneOf,
  type Scene,
  type SceneMember,
} from './scene.ts';
import * as text from '../texts/lessons.ts';

/** The voters' roles at the start of a lesson. */
export interface Cast {
  /** The member of this tab. */
  readonly self: string;
  readonly leader: string;
  readonly term: number;
  /** The two followers. */
  readonly followers: readonly [string, string];
}

export interface StageDeps {
  readonly port: ClusterPort;
  /** The cluster's clock. Defaults to real time. */
  readonly clock?: Pick<Clock, 'now' | 'after'>;
  /** Shows a call in the diagram. Omitted if the cluster records all calls itself. */
  readonly follow?: FollowCall;
  view(): PageView;
  /** Calls `listener` after every change to the view. Returns an unsubscribe function. */
  subscribe(listener: () => void): () => void;
  transferLeadership(name: string): Promise<WriteResult>;
  /** The limits of `config.json`. */
  readonly limits: {
    readonly appendBytes: number;
    readonly valueBytes: number;
    readonly transactionInstructions: number;
  };
  /** The delay before a learner is promoted to replace an unreachable voter, or null if that is disabled. */
  readonly replaceVoterMs: number | null;
  /** Removes the lesson's time limit, because the cluster is not shared with other users. */
  readonly waitsForever?: true;
}

interface StageHooks {
  /** Aborted with the reason if the lesson ends early. */
  readonly signal: AbortSignal;
  /** Reports what the lesson is waiting for. */
  readonly narrate: (what: string) => void;
  onEnd(reason: Error): void;
}

type Route = Pick<FaultRule, 'from' | 'to' | 'messages'>;
type Timed<R> = R & { readonly ms: number };

/** An entry, and the members that have it on disk. */
export interface LessonWrite {
  readonly index: number;
  readonly term: number;
  readonly held: readonly string[];
}

const CALL_MS = 10_000;
/** After this time the reader is assumed to be gone, and the lesson repairs the cluster. */
const ABANDON_MS = 600_000;

/** Drives the cluster for a lesson, and observes it through the page's view. */
export class LessonStage extends ScriptDriver<Scene> {
  #cast: Cast | null = null;
  /** Cancels the lesson's time limit. */
  #cancelAbandon: (() => void) | null = null;
  #unwatch: (() => void) | null = null;

  constructor(
    private readonly deps: StageDeps,
    private readonly hooks: StageHooks,
  ) {
    super({ ...hooks, port: deps.port, clock: deps.clock ?? systemClock, rulePrefix: LESSON_RULE_PREFIX });
  }

  get limits(): StageDeps['limits'] {
    return this.deps.limits;
  }

  get scene(): Scene {
    const view = this.deps.view();
    return sceneOf(view, timeOf(view));
  }

  /** The cluster state that the diagram currently shows, without the messages. */
  get picture(): Picture {
    const { status, rules, nodes, live } = this.deps.view();
    return { status, rules, nodes, live: { ...live, events: [] } };
  }

  get cast(): Cast {
    if (this.#cast === null) throw new Error('The voters have not been gathered.');
    return this.#cast;
  }

  // ── Observing ─────────────────────────────────────────────────────────────────────────────────

  protected look(): Scene {
    return this.scene;
  }

  protected changed(): Promise<void> {
    return new Promise((resolve) => {
      const unsubscribe = this.deps.subscribe(() => {
        unsubscribe();
        resolve();
      });
    });
  }

  protected describeTimeout(what: string): string {
    return text.inVain(STEP_MS, what, describeScene(this.scene));
  }

  /** Like `until`, for a condition on one voter. */
  untilAt<T>(name: string, what: string, find: (actor: SceneMember) => T | false | null): Promise<T> {
    return this.until(what, (scene) => {
      const actor = actorIn(scene, name);
      return actor !== null && find(actor);
    });
  }

  /** Waits until the cluster is healthy, and assigns the roles. */
  async gather(): Promise<void> {
    try {
      await this.until(text.inOrder, isInOrder);
    } catch (error) {
      const missing = disorderIn(this.scene);
      if (!(error instanceof Inconclusive) || missing === null) throw error;
      throw new Inconclusive(text.notInOrder(missing));
    }
    this.#assign();
  }

  #assign(): void {
    const { status, actors } = this.scene;
    const leader = actors.find(({ name }) => name === status.leader);
    const [one, other] = actors.filter(({ name }) => name !== status.leader).map(({ name }) => name);
    if (leader === undefined || one === undefined || other === undefined || status.name === null)
      throw new Inconclusive(text.votersChanged);
    const { name, term } = leader;
    this.#cast = { self: status.name, leader: name, term, followers: [one, other] };
  }

  /** Transfers leadership to another member before the first step. */
  async handOver(name: string): Promise<void> {
    if (this.cast.leader === name) return;
    this.hooks.narrate(text.toTakeOver(name));
    const result = await this.deps.transferLeadership(name);
    if (result.outcome !== 'ok') throw new Inconclusive(text.noTakeOver(name, result.reason));
    await this.until(text.toLead(name), (scene) => scene.status.leader === name && isInOrder(scene));
    this.#assign();
  }

  async rest(ms: number): Promise<void> {
    await sleep(this.clock, ms);
    this.checkCancelled();
  }

  // ── Injecting and healing faults ──────────────────────────────────────────────────────────────

  /** Drops all messages from and to this member. */
  async isolate(name: string): Promise<void> {
    await this.setRules([
      { id: `${name}:out`, kind: 'drop', from: name },
      { id: `${name}:in`, kind: 'drop', to: name },
    ]);
  }

  async rejoin(name: string): Promise<void> {
    await this.clear(`${name}:out`, `${name}:in`);
  }

  async disturb(id: string, kind: 'drop' | 'hold', route: Route): Promise<void> {
    await this.setRules([{ id, kind, ...route }]);
  }

  /** Clears these rules, or all rules of the lesson. */
  async clear(...ids: string[]): Promise<void> {
    this.checkCancelled();
    await this.clearRules(ids.length === 0 ? this.rules : ids.map((id) => LESSON_RULE_PREFIX + id));
  }

  /** The first fault starts the lesson's time limit. */
  protected override beforeFault(): void {
    super.beforeFault();
    if (this.#unwatch !== null) return;
    const { replaceVoterMs } = this.deps;
    const isReplaced = this.scene.learners > 0 && replaceVoterMs !== null;
    const limitMs = isReplaced ? Math.min(ABANDON_MS, 0.8 * replaceVoterMs) : ABANDON_MS;
    const reason = text.tooLong(limitMs, isReplaced);
    const end = (): void => this.hooks.onEnd(new Inconclusive(reason));
    if (this.deps.waitsForever === undefined) this.#cancelAbandon = this.clock.after(limitMs, end);
    this.#unwatch = this.#watchFaults();
  }

  /** Ends the lesson if a user heals one of its faults, because the lesson depends on them. */
  #watchFaults(): () => void {
    // The view lags behind, so a fault counts as healed only after the view has shown it as active.
    let seen: readonly string[] = [];
    return this.deps.subscribe(() => {
      const { rules, nodes } = this.deps.view();
      const stopped = nodes.filter(({ state }) => state !== 'running').map(({ name }) => name);
      const active = [...rules.map(({ id }) => id), ...stopped];
      const own = [...this.rules, ...this.down.keys()];
      const healed = own.find((fault) => seen.includes(fault) && !active.includes(fault));
      seen = own.filter((fault) => active.includes(fault));
      if (healed === undefined) return;
      this.hooks.onEnd(
        new Inconclusive(this.down.has(healed) ? text.broughtBack(healed) : text.rulesCleared),
      );
    });
  }

  override heal(): Promise<string[]> {
    this.#cancelAbandon?.();
    this.#unwatch?.();
    return super.heal();
  }

  /**
   * Waits until the cluster has recovered, and deletes the lesson's keys. Call this after `heal`. Resolves with
   * descriptions of any remaining problems.
   */
  async restore(): Promise<string[]> {
    if (this.#cast === null) return [];
    const missing = await this.until(text.inOrder, isInOrder, new AbortController().signal).then(
      () => null,
      (error: unknown) => disorderIn(this.scene) ?? messageOf(error),
    );
    // Delete the keys even if the cluster has not fully recovered, because that needs only a majority.
    const left = await this.deleteKeys([this.#cast.self]);
    return [
      ...(missing === null ? [] : [text.notInOrderYet(missing)]),
      ...(left.length === 0 ? [] : [text.keysLeft(left)]),
    ];
  }

  // ── Reading and writing, at any member ────────────────────────────────────────────────────────

  async put(at: string, key: string, value: string, timeoutMs = CALL_MS): Promise<Timed<WriteResult>> {
    return this.#write(at, key, [value], timeoutMs);
  }

  /** Writes, and waits until the entry is committed and stored on `disks` members (a majority by default). */
  async store(at: string, key: string, value: string, disks = 2): Promise<LessonWrite> {
    const { index, term } = expectOk(await this.put(at, key, value), text.theWrite);
    const what = disks === LESSON_VOTERS ? text.allToHave : text.majorityToHave;
    return this.until(what, (scene) => {
      const held = holders(scene, index, term);
      // Check the leader's commit index, because a follower can report a commit before the leader learns of it.
      const isCommitted = (leaderIn(scene)?.log.commitIndex ?? 0) >= index;
      return isCommitted && held.length >= disks ? { index, term, held } : null;
    });
  }

  /** Sets the key to each of the values in turn, in a single log entry, so only the last value remains. */
  async #write(
    at: string,
    name: string,
    values: readonly string[],
    timeoutMs: number,
  ): Promise<Timed<WriteResult>> {
    const key = this.ownKey('raft', LESSON_KEY + name);
    const instructions = values.map((val): LabInstruction => ({ op: 'SET', key, val }));
    const call = { at, algorithm: 'raft', kind: 'write', key, value: values.at(-1) ?? null } as const;
    return this.#call(call, ({ raft }) => raft.transact(instructions, { timeoutMs }));
  }

  /**
   * Makes a leader write an entry that reaches only its own log. The `appends` rule drops entries between the three
   * voters from now on. The leader is isolated only after the write, so that it cannot step down first on a slow
   * machine.
   */
  async writeAlone(
    leader: string,
    key: string,
    values: readonly string[],
    timeoutMs: number,
  ): Promise<WriteResult> {
    const voters = [this.cast.leader, ...this.cast.followers];
    const messages: Route['messages'] = ['appendRequest', 'snapshotRequest'];
    await this.disturb('appends', 'drop', { from: voters, to: voters, messages });
    const result = await this.#write(leader, key, values, timeoutMs);
    await this.isolate(leader);
    return result;
  }

  async get(
    at: string,
    name: string,
    consistency: 'linearizable' | 'local' = 'linearizable',
  ): Promise<Timed<ReadResult>> {
    const key = LESSON_KEY + name;
    const kind = consistency === 'local' ? 'local-read' : 'read';
    const call = { at, algorithm: 'raft', kind, key, value: null } as const;
    return this.#call(call, ({ raft }) => raft.get(key, { consistency, timeoutMs: STEP_MS }));
  }

  async putRegister(
    at: string,
    name: string,
    value: string,
    timeoutMs = CALL_MS,
  ): Promise<Timed<WriteResult>> {
    const key = this.ownKey('abd', LESSON_KEY + name);
    const call = { at, algorithm: 'abd', kind: 'write', key, value } as const;
    return this.#call(call, ({ abd }) => abd.put(key, value, { timeoutMs }));
  }

  async #call<R extends WriteResult | ReadResult>(
    call: Parameters<FollowCall>[0] & { readonly at: string },
    ask: (endpoint: Endpoint) => Promise<R>,
  ): Promise<Timed<R>> {
    this.checkCancelled();
    const begun = this.clock.now();
    const { at } = call;
    const onResult = this.deps.follow?.(call);
    const result = await ask(this.at(at)).catch((error: unknown) => {
      onResult?.({ outcome: 'unknown' });
      throw error;
    });
    onResult?.(result);
    // End the lesson if the call never reached a node, because that failure demonstrates nothing about the algorithm.
    if (result.outcome === 'failed' && result.code === 'unreachable')
      throw new Inconclusive(text.notThere(at, result.reason));
    return { ...result, ms: this.clock.now() - begun };
  }
}

function isInOrder(scene: Scene): boolean {
  return disorderIn(scene) === null;
}

/** Throws if a result on which the lesson depends is not `ok`. */
export function expectOk<R extends { readonly outcome: string }>(
  result: R | Failure,
  what: string,
): Exclude<R, Failure> {
  if (result.outcome === 'ok') return result as Exclude<R, Failure>;
  const { outcome, reason } = result as Failure;
  throw new Inconclusive(text.endedAs(what, outcome, reason));
}
