import type {
  FaultRule,
  Failure,
  LabInstruction,
  NodeAction,
  ReadResult,
  WriteResult,
} from '../../model/api.ts';
import type { ClusterPort } from '../../model/cluster-port.ts';
import { messageOf } from '../../../core/common/error-text.ts';
import { systemClock, type Clock } from '../../../shared/base/clock.ts';
import { timeOf, type FollowCall, type PageView, type Picture } from '../../model/view.ts';
import { LESSON_KEY } from '../../../shared/base/script-keys.ts';
import { LESSON_VOTERS } from './catalog.ts';
import { LESSON_RULE_PREFIX } from '../../model/rule-prefix.ts';
import { describeScene, disorderIn, holders, leaderIn, sceneOf, type Scene } from './scene.ts';
import * as text from '../texts/lessons/stage.ts';

/** The expected event did not happen, or was not seen. */
export class NotSeen extends Error {}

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
  onAwait(what: string): void;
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

const SEE_MS = 20_000;
const CALL_MS = 10_000;
/** After this time the reader is assumed to be gone, and the lesson repairs the cluster. */
const ABANDON_MS = 600_000;

/** Acts on and observes the cluster for a lesson. It heals the lesson's faults at the end, even after an early exit. */
export class LessonStage {
  #cast: Cast | null = null;
  #rules: readonly string[] = [];
  /** The ids in `#rules` that the view has shown as active. */
  readonly #rulesSeen = new Set<string>();
  readonly #undo = new Map<string, () => Promise<void>>();
  readonly #keys = { raft: new Set<string>(), abd: new Set<string>() };
  /** Cancels the lesson's time limit. */
  #cancelAbandon: (() => void) | null = null;
  #unwatch: (() => void) | null = null;

  constructor(
    private readonly deps: StageDeps,
    private readonly hooks: StageHooks,
  ) {}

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

  get clock(): Pick<Clock, 'now' | 'after'> {
    return this.deps.clock ?? systemClock;
  }

  get cast(): Cast {
    if (this.#cast === null) throw new Error('The voters have not been gathered.');
    return this.#cast;
  }

  // ── Observing ─────────────────────────────────────────────────────────────────────────────────

  /** Waits until `look` returns a non-null value. On timeout, rejects with a description of the current state. */
  async until<T>(what: string, look: (scene: Scene) => T | null, limitMs = SEE_MS): Promise<T> {
    this.hooks.onAwait(what);
    return this.#until(what, look, limitMs, this.hooks.signal);
  }

  async #until<T>(
    what: string,
    look: (scene: Scene) => T | null,
    limitMs: number,
    signal: AbortSignal | null,
  ): Promise<T> {
    signal?.throwIfAborted();
    return new Promise<T>((resolve, reject) => {
      const end = (settle: () => void): void => {
        cancel();
        unsubscribe();
        signal?.removeEventListener('abort', onAbort);
        settle();
      };
      const check = (): void => {
        const found = look(this.scene);
        if (found !== null) end(() => resolve(found));
      };
      const onAbort = (): void => end(() => reject(signal?.reason as Error));
      const cancel = this.clock.after(limitMs, () => {
        const seen = describeScene(this.scene);
        end(() => reject(new NotSeen(text.inVain(limitMs, what, seen))));
      });
      const unsubscribe = this.deps.subscribe(check);
      signal?.addEventListener('abort', onAbort, { once: true });
      check();
    });
  }

  /** Waits until the cluster is healthy, and assigns the roles. */
  async gather(): Promise<void> {
    try {
      await this.until(text.inOrder, isInOrder);
    } catch (error) {
      const missing = disorderIn(this.scene);
      if (!(error instanceof NotSeen) || missing === null) throw error;
      throw new NotSeen(text.notInOrder(missing));
    }
    this.#assign();
  }

  #assign(): void {
    const { status, actors } = this.scene;
    const leader = actors.find(({ name }) => name === status.leader);
    const [one, other] = actors.filter(({ name }) => name !== status.leader).map(({ name }) => name);
    if (leader === undefined || one === undefined || other === undefined || status.name === null)
      throw new NotSeen(text.votersChanged);
    const { name, term } = leader;
    this.#cast = { self: status.name, leader: name, term, followers: [one, other] };
  }

  /** Transfers leadership to another member before the first step. */
  async handOver(name: string): Promise<void> {
    if (this.cast.leader === name) return;
    this.hooks.onAwait(text.toTakeOver(name));
    const result = await this.deps.transferLeadership(name);
    if (result.outcome !== 'ok') throw new NotSeen(text.noTakeOver(name, result.reason));
    await this.until(text.toLead(name), (scene) => (scene.status.leader === name ? isInOrder(scene) : null));
    this.#assign();
  }

  async rest(ms: number): Promise<void> {
    await new Promise<void>((resolve) => this.clock.after(ms, resolve));
    this.hooks.signal.throwIfAborted();
  }

  // ── Injecting and healing faults ──────────────────────────────────────────────────────────────

  /** Drops all messages from and to this member. */
  async isolate(name: string): Promise<void> {
    await this.#setRules([
      { id: `${name}:out`, kind: 'drop', from: name },
      { id: `${name}:in`, kind: 'drop', to: name },
    ]);
  }

  async rejoin(name: string): Promise<void> {
    await this.clear(`${name}:out`, `${name}:in`);
  }

  async disturb(id: string, kind: 'drop' | 'hold', route: Route): Promise<void> {
    await this.#setRules([{ id, kind, ...route }]);
  }

  async #setRules(rules: readonly FaultRule[]): Promise<void> {
    this.#begin();
    const own = rules.map((rule) => ({ ...rule, id: `${LESSON_RULE_PREFIX}${rule.id}` }));
    // Record the ids first, so that cleanup clears the rules even if setting them fails halfway.
    this.#rules = [...this.#rules, ...own.map(({ id }) => id)];
    await this.deps.port.setRules(own);
  }

  /** Clears these rules, or all rules of the lesson. */
  async clear(...ids: string[]): Promise<void> {
    this.hooks.signal.throwIfAborted();
    await this.#clearRules(ids.length === 0 ? this.#rules : ids.map((id) => `${LESSON_RULE_PREFIX}${id}`));
  }

  async #clearRules(ids: readonly string[]): Promise<void> {
    this.#rules = this.#rules.filter((id) => !ids.includes(id));
    for (const id of ids) this.#rulesSeen.delete(id);
    await this.deps.port.clearRules(ids);
  }

  async crash(name: string): Promise<void> {
    await this.#break(name, 'crash', 'restart');
  }

  async pause(name: string): Promise<void> {
    await this.#break(name, 'pause', 'resume');
  }

  /** Restarts or resumes a member that the lesson crashed or paused. */
  async bringBack(name: string): Promise<void> {
    this.hooks.signal.throwIfAborted();
    const undo = this.#undo.get(name);
    this.#undo.delete(name);
    await undo?.();
  }

  async campaign(name: string): Promise<void> {
    this.hooks.signal.throwIfAborted();
    await this.deps.port.act('campaign', name);
  }

  async #break(name: string, action: NodeAction, back: NodeAction): Promise<void> {
    this.#begin();
    this.#undo.set(name, () => this.deps.port.act(back, name));
    await this.deps.port.act(action, name);
  }

  /** Called before injecting a fault. The first call starts the lesson's time limit. */
  #begin(): void {
    this.hooks.signal.throwIfAborted();
    if (this.#unwatch !== null) return;
    const { replaceVoterMs } = this.deps;
    const isReplaced = this.scene.learners > 0 && replaceVoterMs !== null;
    const limitMs = isReplaced ? Math.min(ABANDON_MS, 0.8 * replaceVoterMs) : ABANDON_MS;
    const reason = text.tooLong(limitMs, isReplaced);
    const end = (): void => this.hooks.onEnd(new NotSeen(reason));
    if (this.deps.waitsForever === undefined) this.#cancelAbandon = this.clock.after(limitMs, end);
    this.#unwatch = this.#watchFaults();
  }

  /** Ends the lesson if a user heals one of its faults, because the lesson depends on them. */
  #watchFaults(): () => void {
    const down = new Set<string>();
    return this.deps.subscribe(() => {
      const { rules, nodes } = this.deps.view();
      for (const { name, state } of nodes)
        if (!this.#undo.has(name)) down.delete(name);
        else if (state !== 'running') down.add(name);
        else if (down.has(name)) this.hooks.onEnd(new NotSeen(text.broughtBack(name)));
      const inForce = new Set(rules.map(({ id }) => id));
      if (this.#rules.some((id) => this.#rulesSeen.has(id) && !inForce.has(id)))
        this.hooks.onEnd(new NotSeen(text.rulesCleared));
      for (const id of this.#rules) if (inForce.has(id)) this.#rulesSeen.add(id);
    });
  }

  /** Heals all faults concurrently, because a closing page cannot wait. Resolves with any error messages. */
  async heal(): Promise<string[]> {
    this.#cancelAbandon?.();
    this.#unwatch?.();
    const undone = [...this.#undo.values()];
    this.#undo.clear();
    const all = await Promise.allSettled([this.#clearRules(this.#rules), ...undone.map((undo) => undo())]);
    return all.flatMap((one) => (one.status === 'rejected' ? [messageOf(one.reason)] : []));
  }

  /**
   * Waits until the cluster has recovered, and deletes the lesson's keys. Call this after `heal`. Resolves with
   * descriptions of any remaining problems.
   */
  async restore(): Promise<string[]> {
    if (this.#cast === null) return [];
    const missing = await this.#until(text.inOrder, isInOrder, SEE_MS, null).then(
      () => null,
      (error: unknown) => disorderIn(this.scene) ?? messageOf(error),
    );
    // Delete the keys even if the cluster has not fully recovered, because that needs only a majority.
    const left = await this.#forgetKeys();
    return [
      ...(missing === null ? [] : [text.notInOrderYet(missing)]),
      ...(left.length === 0 ? [] : [text.keysLeft(left)]),
    ];
  }

  /** Deletes the lesson's keys. Resolves with those that could not be deleted. */
  async #forgetKeys(): Promise<string[]> {
    const { raft, abd } = this.#keys;
    const options = { timeoutMs: CALL_MS };
    const instructions = [...raft].map((key): LabInstruction => ({ op: 'SET', key, val: null }));
    const isGone = async (
      method: 'raft.transact' | 'abd.put',
      args: readonly unknown[],
    ): Promise<boolean> => {
      const result = await this.deps.port.call(this.cast.self, method, args).catch(() => null); // the caller reports that the key stays
      return (result as WriteResult | null)?.outcome === 'ok';
    };
    const left = new Set<string>();
    if (raft.size > 0 && !(await isGone('raft.transact', [instructions, options])))
      for (const key of raft) left.add(key);
    for (const key of abd) if (!(await isGone('abd.put', [key, null, options]))) left.add(key);
    return [...left];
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
    const key = LESSON_KEY + name;
    this.#keys.raft.add(key);
    const instructions = values.map((val): LabInstruction => ({ op: 'SET', key, val }));
    const call = { at, algorithm: 'raft', kind: 'write', key, value: values.at(-1) ?? null } as const;
    return this.#call<WriteResult>(call, 'raft.transact', [instructions, { timeoutMs }]);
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
    const call = {
      at,
      algorithm: 'raft',
      kind: consistency === 'local' ? 'local-read' : 'read',
      key,
      value: null,
    } as const;
    return this.#call<ReadResult>(call, 'raft.get', [key, { consistency, timeoutMs: SEE_MS }]);
  }

  async putRegister(
    at: string,
    name: string,
    value: string,
    timeoutMs = CALL_MS,
  ): Promise<Timed<WriteResult>> {
    const key = LESSON_KEY + name;
    this.#keys.abd.add(key);
    return this.#call<WriteResult>({ at, algorithm: 'abd', kind: 'write', key, value }, 'abd.put', [
      key,
      value,
      { timeoutMs },
    ]);
  }

  async #call<R extends WriteResult | ReadResult>(
    call: Parameters<FollowCall>[0] & { readonly at: string },
    method: 'raft.transact' | 'raft.get' | 'abd.put',
    args: readonly unknown[],
  ): Promise<Timed<R>> {
    this.hooks.signal.throwIfAborted();
    const begun = this.clock.now();
    const { at } = call;
    const onResult = this.deps.follow?.(call);
    const result = (await this.deps.port.call(at, method, args).catch((error: unknown) => {
      onResult?.({ outcome: 'unknown' });
      throw error;
    })) as R;
    onResult?.(result);
    // End the lesson if the call never reached a node, because that failure demonstrates nothing about the algorithm.
    if (result.outcome === 'failed' && result.code === 'unreachable')
      throw new NotSeen(text.notThere(at, result.reason));
    return { ...result, ms: this.clock.now() - begun };
  }
}

function isInOrder(scene: Scene): true | null {
  return disorderIn(scene) === null ? true : null;
}

/** Throws if a result on which the lesson depends is not `ok`. */
export function expectOk<R extends { readonly outcome: string }>(
  result: R | Failure,
  what: string,
): Exclude<R, Failure> {
  if (result.outcome === 'ok') return result as Exclude<R, Failure>;
  const { outcome, reason } = result as Failure;
  throw new NotSeen(text.endedAs(what, outcome, reason));
}
