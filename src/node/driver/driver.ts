import { deadlineOf, type Timeout } from '../../shared/base/deadline.ts';
import { unreachable } from '../../core/common/assert.ts';
import type { MemberId, RequestId } from '../../core/common/ids.ts';
import type { CommandResponse, Effect, Input, RaftEvent } from '../../core/raft/interface.ts';
import type {
  CommandOperation,
  ConfigurationChange,
  Operation,
  OperationResult,
  RaftMessage,
} from '../../core/raft/message.ts';
import { step } from '../../core/raft/raft.ts';
import { uneventfulTicks } from '../../core/raft/idle.ts';
import { isSpaceScarce } from '../../core/raft/size-limit.ts';
import { isSameSnapshot, type Raft } from '../../core/raft/state.ts';
import { messageOf } from '../../core/common/error-text.ts';
import { StorageError, type Storage } from '../storage/storage.ts';
import type { Clock, InShortTasks } from '../../shared/base/clock.ts';
import { CommitIndexWriter } from './commit-index-writer.ts';
import { Disk } from './disk.ts';
import { Outbox } from './outbox.ts';
import { PendingRequests, type OnLost } from './pending-requests.ts';
import { SnapshotReceiver } from './snapshot-receiver.ts';
import { SnapshotTaker } from './snapshot-taker.ts';
import { applyEntry, type StateMachine } from './state-machine.ts';
import { stopCodeOf, type StopCode } from './stop-code.ts';
import { Ticker } from './ticker.ts';
import { UnfinishedChanges } from './unfinished-changes.ts';

export interface DriverOptions {
  readonly tickMs: number;
  /**
   * The id of the first request. It is random, so that a late response from before a restart cannot be mistaken for the
   * response to a new request.
   */
  readonly firstRequest: RequestId;
  /** How many messages a paused node buffers. Further messages are dropped, as by a full socket buffer. */
  readonly maxPausedMessages: number;
  /** The index of the last entry that was applied while the state was loading. The driver skips entries up to it. */
  readonly appliedIndex?: number;
}

export interface DriverDeps {
  readonly clock: Clock;
  readonly storage: Storage;
  readonly machine: StateMachine;
  /** Splits long work into short tasks, so that it does not block the worker. If absent, the work runs in one task. */
  readonly inShortTasks?: InShortTasks | undefined;
  /** Sends a message to a peer, through the fault proxy if there is one. The message may be lost. */
  send(message: RaftMessage): void;
  /**
   * Applies flow control to writes, by calling `admit` when the write may enter the log. If the write is queued,
   * returns a function that removes it from the queue. The option `driverAdmitsWrites` requires this hook.
   */
  readonly offerWrite?:
    | ((origin: MemberId, operation: CommandOperation, admit: () => void) => (() => void) | null)
    | undefined;
  onEvent(event: DriverEvent): void;
  /** Called after each step of the core, before any of its effects is carried out. */
  onStep?(inputs: readonly Input[], effects: readonly Effect[]): void;
  /** Called after every turn, which may have changed the node's state. */
  onTurn(): void;
  /** The node has stopped for good. */
  onStop(reason: string): void;
}

export type DriverEvent =
  | RaftEvent
  /** The tab slept: nothing ran for `gapMs`. */
  | { readonly kind: 'gap'; readonly gapMs: number }
  | { readonly kind: 'paused' | 'resumed' }
  | { readonly kind: 'overflow'; readonly what: string }
  /** The node has stopped, but its storage could not be closed. */
  | { readonly kind: 'close-failed'; readonly reason: string };

type OnResult = (result: OperationResult) => void;

/**
 * Passes inputs to the Raft core, and performs the resulting effects in the order that `Effect` requires. No other
 * class does either. Inputs that arrive together are processed in one step, called a turn.
 */
export class Driver {
  /** The write queue. The quorum registers share it, so that their writes are merged with Raft's. */
  readonly disk: Disk;
  /** True from the step in which the core installs a snapshot until the state machine has been restored from it. */
  isRestoring = false;
  readonly #commitIndexWriter: CommitIndexWriter;
  readonly #ticker: Ticker;
  #inputs: Input[] = [];
  #lastChunkSent: Promise<void> = Promise.resolve();
  #isScheduled = false;
  #isPaused = false;
  /** The callback that ends quiescence, or null if the node is not quiescent. */
  #wake: (() => void) | null = null;
  #stopped: string | null = null;
  #canRestart = false;
  #stopCode: StopCode | null = null;
  /** The last value passed to `setDiskShort`. The core's own copy is not updated until its next turn. */
  #isDiskShort = false;
  readonly #outbox: Outbox<RaftMessage>;
  readonly #requests: PendingRequests<OperationResult>;
  /** The requests that `offerWrite` has not admitted yet, each with a function that cancels it. */
  readonly #unadmitted = new Map<RequestId, () => void>();
  readonly #unfinishedChanges: UnfinishedChanges;
  readonly #snapshots: SnapshotTaker;
  readonly #receiver: SnapshotReceiver;

  constructor(
    readonly raft: Raft,
    private readonly options: DriverOptions,
    private readonly deps: DriverDeps,
  ) {
    this.#requests = new PendingRequests(options.firstRequest);
    this.#unfinishedChanges = new UnfinishedChanges(raft, this.#requests, deps.clock);
    this.disk = new Disk(deps.storage, (error) => this.fail(error));
    this.#commitIndexWriter = new CommitIndexWriter(deps.clock, raft, this.disk, () => deps.onTurn());
    this.#outbox = new Outbox((message) => deps.send(message));
    const snapshotDeps = {
      machine: deps.machine,
      staging: deps.storage.staging ?? null,
      chunkBytes: raft.options.chunkBytes ?? Number.POSITIVE_INFINITY,
      feed: (input: Input) => this.#feed(input),
      fail: (error: unknown) => this.fail(error),
    };
    this.#snapshots = new SnapshotTaker({
      ...snapshotDeps,
      logBytes: () => raft.delivered.bytes,
      settled: () => this.#receiver.settled(),
    });
    this.#receiver = new SnapshotReceiver({
      ...snapshotDeps,
      inShortTasks: deps.inShortTasks,
      maxClusterVersion: raft.options.level,
      isComing: (metadata) =>
        this.#stopped === null &&
        raft.snapshots.incoming !== null &&
        isSameSnapshot(raft.snapshots.incoming.metadata, metadata),
    });
    this.#ticker = new Ticker(deps.clock, options.tickMs, {
      uneventful: () => (this.#requests.size > 0 ? 0 : uneventfulTicks(raft)),
      onTicks: (count) => this.#onTicks(count),
      onGap: (gapMs) => this.#onGap(gapMs),
    });
    this.#ticker.start();
    // Run an initial turn to apply the entries committed before the restart. Client calls arrive in later tasks, so
    // they see those entries.
    this.#schedule();
  }

  receive(message: RaftMessage): void {
    if (this.#isPaused && this.#inputs.length >= this.options.maxPausedMessages) {
      this.deps.onEvent({ kind: 'overflow', what: 'messages to a paused node' });
      return;
    }
    if (message.type !== 'forwardRequest' || message.operation.kind !== 'command') {
      this.#feed({ type: 'message', message });
      return;
    }
    const { from, operation } = message;
    const admit = (): void =>
      this.#feed({ type: 'message', message: { ...message, operation: this.#measured(operation) } });
    if (this.deps.offerWrite) this.deps.offerWrite(from, operation, admit);
    else admit();
  }

  noteDelivering(member: MemberId): void {
    this.#feed({ type: 'delivering', member });
  }

  setLinks(linked: readonly MemberId[]): void {
    this.#feed({ type: 'links', linked });
  }

  /** Tells the core the highest cluster version that `member` supports. */
  setMemberVersion(member: MemberId, clusterVersion: number): void {
    this.#feed({ type: 'level', member, level: clusterVersion });
  }

  supply(member: MemberId): void {
    this.#feed({ type: 'supply', member });
  }

  /** Tells the core the round-trip time to the slowest voter, on which it bases its election timeouts. */
  setRoundTrip(ms: number): void {
    this.#feed({ type: 'roundTrip', ms });
  }

  campaign(): void {
    this.#feed({ type: 'campaign' });
  }

  /** Permanently withdraws the node from Raft, as if it had been removed. */
  withdraw(): void {
    this.#feed({ type: 'withdraw' });
  }

  /** Tells the core that an entry is committed, because this member applied it before a restart. */
  noteCommitted(index: number, term: number): void {
    this.#feed({ type: 'committed', index, term });
  }

  /** Delivers `count` ticks at once, as if the clock had jumped. */
  skipTicks(count: number): void {
    this.#ticker.catchUp();
    this.#onTicks(count);
  }

  /** Requests an early election. `member` is the member that has left, or null if a voter has returned instead. */
  hurry(member: MemberId | null): void {
    this.#feed({ type: 'hurry', member });
  }

  /** Takes a snapshot now, if the state machine has changed since the last one. */
  compact(): void {
    this.#feed({ type: 'compact' });
  }

  /**
   * Runs one client operation, and calls `onResult` exactly once. For a read, `onResult` must query the state machine
   * synchronously. If `onLost` is given, the core calls it when a command seems lost, instead of retrying the command.
   */
  request(operation: Operation, timeout: Timeout, onResult: OnResult, onLost?: OnLost): void {
    const rejection = this.#stopped ?? (this.#isPaused ? 'This node is paused.' : null);
    if (rejection !== null) {
      onResult({ outcome: 'failed', code: 'not-running', reason: rejection });
      return;
    }
    const request = this.#requests.add(deadlineOf(timeout, this.deps.clock.now()), onResult, onLost);
    const input = { type: 'request', request, operation: this.#measured(operation) } as const;
    this.#feed(onLost === undefined ? input : { ...input, reportsLoss: true });
  }

  /**
   * Requests a membership change. Unlike with `request`, `ok` means that the new voters can continue without the former
   * ones.
   */
  changeMembers(changes: readonly ConfigurationChange[], timeoutMs: number, onResult: OnResult): void {
    const deadline = this.deps.clock.now() + timeoutMs;
    this.request({ kind: 'change', changes }, timeoutMs, (result) => {
      if (result.outcome === 'ok') this.#unfinishedChanges.hold(result, deadline, onResult);
      else onResult(result);
    });
  }

  #offerOwn({ request, operation }: Extract<Effect, { type: 'admit' }>): void {
    const withdraw = this.deps.offerWrite?.(this.raft.id, operation, () => {
      this.#unadmitted.delete(request);
      this.#feed({ type: 'admitted', request });
    });
    if (withdraw) this.#unadmitted.set(request, withdraw);
  }

  /**
   * Sets whether this node or another member is almost out of disk space. If so, writes that need space are rejected.
   */
  setDiskShort(isShort: boolean): void {
    if (isShort !== this.#isDiskShort) this.#feed({ type: 'disk', isShort });
    this.#isDiskShort = isShort;
  }

  #measured<O extends Operation>(operation: O): O {
    if (operation.kind !== 'command' || operation.more || !isSpaceScarce(this.raft)) return operation;
    return { ...operation, growth: this.deps.machine.growthBy(operation.command) };
  }

  /**
   * Sends a message that did not originate in the core. Like the core's messages, it waits until the term is durable.
   */
  send(message: RaftMessage): void {
    const { termSequence, durableSequence } = this.raft.disk;
    this.#outbox.send(message, termSequence > durableSequence ? termSequence : 0);
  }

  /** True if the node is running and has no queued inputs, so that `raft` is up to date. */
  get isBetweenTurns(): boolean {
    return this.#inputs.length === 0 && !this.#isPaused && this.#stopped === null;
  }

  /** Stops delivering ticks. The driver calls `wake` before the next input, and `wake` must call `noteQuiescence`. */
  quiesce(wake: () => void): void {
    this.#wake = wake;
    this.#ticker.stop();
  }

  wake(): void {
    this.#wake?.();
  }

  /** Tells the core how long it went without ticks. Ticks resume unless the room stays quiescent. */
  noteQuiescence(ms: number, outcome: Extract<Input, { type: 'rested' }>['outcome']): void {
    this.#push({ type: 'rested', ms, outcome });
    if (outcome === 'complete') return;
    this.#wake = null;
    if (this.#stopped === null) this.#ticker.start();
  }

  /** Pauses the node as if it got no processor time: messages wait, and timers stand still. */
  pause(): void {
    if (this.#isPaused || this.#stopped !== null) return;
    this.wake();
    this.#isPaused = true;
    this.#ticker.stop();
    this.#commitIndexWriter.cancel();
    this.#outbox.setPaused(true);
    this.deps.onEvent({ kind: 'paused' });
    this.deps.onTurn();
  }

  resume(): void {
    if (!this.#isPaused) return;
    this.#isPaused = false;
    if (this.#stopped === null) this.#ticker.start();
    this.deps.onEvent({ kind: 'resumed' });
    this.#feed({ type: 'woke' });
    this.#outbox.setPaused(false);
    this.#schedule();
  }

  /** The number of elapsed ticks not yet delivered to the core. They would only advance its tick counters. */
  get deferredTicks(): number {
    return this.#ticker.deferred;
  }

  /** The commit index that this node stored when it was last idle. */
  get idleIndex(): number {
    return this.#commitIndexWriter.storedIndex;
  }

  get isQuiescent(): boolean {
    return this.#wake !== null;
  }

  get isPaused(): boolean {
    return this.#isPaused;
  }

  get stoppedReason(): string | null {
    return this.#stopped;
  }

  /** True if the node stopped because of a transient error, so a new node may start on the same storage. */
  get canRestart(): boolean {
    return this.#canRestart;
  }

  /** The code for `stoppedReason`. Null if the node is running, or if the reason has no code. */
  get stopCode(): StopCode | null {
    return this.#stopCode;
  }

  /** Stops because of an error of the storage or the core. */
  fail(error: unknown): void {
    if (this.#stopped !== null) return;
    this.#canRestart = error instanceof StorageError && error.isTransient;
    this.#stopCode = stopCodeOf(error);
    this.stop(messageOf(error));
  }

  /** The pending requests that no leader has received, and that therefore cannot have taken effect. */
  unsentRequests(): RequestId[] {
    const { requests, rules } = this.raft;
    const queued = requests.where(({ stage, attempts }) =>
      rules.isCertainlyUndone(stage.kind === 'queued', attempts),
    );
    return queued.map(([request]) => request);
  }

  /**
   * Stops the node immediately and permanently. The `unsent` requests end as `failed`. All other pending requests end
   * as `unknown`, because a leader may have received them.
   */
  stop(reason: string, unsent: readonly RequestId[] = []): void {
    if (this.#stopped !== null) return;
    this.#stopped = reason;
    this.wake();
    this.#ticker.stop();
    this.#commitIndexWriter.cancel();
    this.#snapshots.cancel();
    this.#inputs = [];
    this.#outbox.clear();
    void this.disk.close().catch((error: unknown) => {
      this.deps.onEvent({ kind: 'close-failed', reason: messageOf(error) });
    });
    const failure = { code: 'not-running', reason: `This node stopped. ${reason}` } as const;
    for (const request of unsent) this.#requests.answer(request, { outcome: 'failed', ...failure });
    this.#requests.respondToAll({ outcome: 'unknown', ...failure });
    this.deps.onStop(reason);
  }

  /** Stores the current commit index, and resolves once all queued writes have finished. */
  async flush(): Promise<void> {
    if (this.#stopped !== null) return;
    this.#commitIndexWriter.store();
    await this.disk.drained();
  }

  /** Resolves once the storage is released. */
  async close(reason: string): Promise<void> {
    this.stop(reason);
    await this.disk.close();
  }

  #onTicks(count: number): void {
    for (let told = 0; told < count; told += 1) this.#push({ type: 'tick' });
    for (const request of this.#requests.due(this.deps.clock.now())) this.#push({ type: 'expire', request });
  }

  #onGap(gapMs: number): void {
    this.deps.onEvent({ kind: 'gap', gapMs });
    this.#push({ type: 'woke' });
  }

  #feed(input: Input): void {
    this.wake();
    this.#ticker.catchUp();
    this.#push(input);
  }

  #push(input: Input): void {
    if (this.#stopped !== null) return;
    this.#inputs.push(input);
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.deps.clock.soon(() => this.#runTurns());
  }

  #runTurns(): void {
    this.#isScheduled = false;
    if (this.#isPaused || this.#stopped !== null) return;
    try {
      do {
        const inputs = this.#inputs;
        this.#inputs = [];
        const effects = step(this.raft, inputs);
        this.isRestoring = effects.some(({ type }) => type === 'restore');
        this.deps.onStep?.(inputs, effects);
        for (const effect of effects) {
          if (this.stoppedReason !== null) break; // an earlier effect of this turn stopped the node
          this.#carryOut(effect);
        }
        if (this.raft.snapshots.incoming === null) this.#receiver.forget();
        this.#unfinishedChanges.onTurn();
      } while (this.#inputs.length > 0 && this.stoppedReason === null);
    } catch (error) {
      this.fail(error);
    }
    this.#ticker.scheduleWake();
    if (this.stoppedReason === null && !this.isPaused) this.#commitIndexWriter.onTurn();
    this.deps.onTurn();
  }

  #carryOut(effect: Effect): void {
    switch (effect.type) {
      case 'persist':
        this.disk.write(effect, () => this.#onDurable(effect.sequence));
        return;
      case 'send':
        this.#outbox.send(effect.message, effect.awaits);
        return;
      case 'sendPart':
        this.#lastChunkSent = this.#sendChunk(effect).catch((error: unknown) => this.fail(error));
        return;
      case 'apply':
        this.#apply(effect);
        return;
      case 'snapshot':
        this.#snapshots.take(effect.index);
        return;
      case 'restore':
        this.#snapshots.cancel();
        if (effect.snapshot.data === null) this.#receiver.install();
        else this.deps.machine.restore(effect.snapshot.data);
        this.isRestoring = false;
        return;
      case 'stagePart':
        this.#receiver.stage(effect.metadata, effect.offset, effect.part);
        return;
      case 'loadState':
        this.#receiver.load(effect.metadata);
        return;
      case 'reply':
        this.#unadmitted.get(effect.request)?.();
        this.#unadmitted.delete(effect.request);
        this.#requests.answer(effect.request, effect.result);
        return;
      case 'admit':
        this.#offerOwn(effect);
        return;
      case 'lost':
        this.#requests.onLost(effect.request, () => this.#feed({ type: 'expire', request: effect.request }));
        return;
      case 'trace':
        this.deps.onEvent(effect.event);
        return;
      default:
        unreachable(effect);
    }
  }

  async #sendChunk({ message, bytes, awaits }: Extract<Effect, { type: 'sendPart' }>): Promise<void> {
    const { index } = message.metadata;
    // Storage reads can finish out of order, and the receiver drops out-of-order chunks, so wait for the previous
    // chunk.
    const [chunk] = await Promise.all([
      this.deps.storage.staging?.read(index, message.offset, bytes),
      this.#lastChunkSent,
    ]);
    // Send nothing if the storage has deleted the snapshot because no member needs it, or if the node is not running. A
    // paused node resends its chunks after it resumes.
    if (chunk && this.#stopped === null && !this.#isPaused)
      this.#outbox.send({ ...message, part: chunk }, awaits);
  }

  #apply({ entries, wanted }: Extract<Effect, { type: 'apply' }>): void {
    const answers: CommandResponse[] = [];
    const { appliedIndex = 0 } = this.options;
    let nextWanted = 0;
    entries.forEach((entry) => {
      const { index, term } = entry;
      if (index <= appliedIndex) return;
      const value = applyEntry(this.deps.machine, entry);
      if (value === null || wanted[nextWanted] !== index) return;
      answers.push({ index, term, value });
      nextWanted += 1;
    });
    const last = entries.at(-1);
    if (last === undefined) return;
    const { bytes: stateBytes } = this.deps.machine;
    this.#feed({ type: 'applied', index: last.index, answers, stateBytes });
  }

  #onDurable(sequence: number): void {
    this.#outbox.onDurable(sequence);
    this.#feed({ type: 'persisted', sequence });
  }
}
