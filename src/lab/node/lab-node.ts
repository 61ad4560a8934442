import type { PageConfig } from '../../shared/config/schema.ts';
import { ticksOf } from '../../shared/config/ticks.ts';
import type { RegisterOptions } from '../../core/abd/interface.ts';
import { broken } from '../../core/common/assert.ts';
import type { MemberId } from '../../core/common/ids.ts';
import { enableCustomMessages } from '../../core/message-codec.ts';
import type { Message } from '../../core/message.ts';
import { allMembers, findMember } from '../../core/raft/configuration.ts';
import { MAX_STATE_BYTES } from '../../core/raft/log-entry.ts';
import type { OperationResult } from '../../core/raft/message.ts';
import { configurationInForce, snapshotIndex, type Raft } from '../../core/raft/state.ts';
import type { FaultRule } from '../../shared/config/fault-rule.ts';
import type { ItemsResult, NodeNotice } from '../../node/contract/contract.ts';
import type { Instrumentation } from '../../node/network/extensions.ts';
import type { NodeHooks } from '../../node/replica/replica.ts';
import type { HostedReplica, HostedParts } from '../../node/worker-main.ts';
import { NetworkedReplica } from '../../node/network/networked-replica.ts';
import { mixSeed } from '../../core/common/random.ts';
import { withRegisters } from '../../node/replica/registers.ts';
import type { BootstrapState } from '../../node/replica/bootstrap-state.ts';
import type { QuotaState } from '../../node/space/space.ts';
import { systemClock, wallClock } from '../../shared/base/clock.ts';
import type { DriverEvent } from '../../node/driver/driver.ts';
import type { Consistency, Failure, SessionResult, WriteResult } from '../../shared/base/results.ts';
import type { StorageError } from '../../node/storage/storage.ts';
import type { Stamp, Tracer } from '../../instruments/trace/log/tracer.ts';
import { CapturedStates } from './captured-states.ts';
import type {
  KnownContent,
  LabStatus,
  NodeDetail,
  StatesCapture,
  StatesExcerpt,
  StatesPage,
} from './contract.ts';
import type { LogEntryView, PingResult, RegisterStatus } from '../../harness/cluster/api.ts';
import type { Invoke } from '../../node/operations/node-operations.ts';
import type { CustomHost } from '../../harness/module/host.ts';
import { createHost } from './custom/loader.ts';
import { detailOf, registersOf } from './detail.ts';
import { excerptOf } from './excerpt.ts';
import { InstrumentPlug } from '../../instruments/plug.ts';
import { registerRules } from '../../instruments/rules.ts';
import { contentOf, RestoredDisk, type ContentAnswer } from './restored.ts';
import { entriesIn } from './log-view.ts';
import { describeEvent } from './notices.ts';
import { NodeTraffic } from './traffic.ts';

export interface LabNodeParts extends Omit<HostedParts<PageConfig>, 'onNotice'> {
  /** Null if tracing is off. */
  readonly tracer: Tracer | null;
  onNotice(notice: NodeNotice): void;
}

/** The lab's node, which users and tests can inspect, control, pause and inject faults into. */
export class LabNode implements HostedReplica<LabStatus> {
  readonly #node: NetworkedReplica<Stamp>;
  readonly #captured = new CapturedStates(systemClock);

  static async start(parts: LabNodeParts): Promise<LabNode> {
    enableCustomMessages();
    const stored = await parts.storage.loadRegisters();
    const plug = new Plug(parts, stored);
    const node = await NetworkedReplica.start(parts, plug);
    plug.reviewVoters();
    plug.instruments.registers.add(stored.registers);
    const disk = parts.isCreator === true ? null : new RestoredDisk(node.core.raft, stored.registers.length);
    return new LabNode(parts, plug, node, disk);
  }

  private constructor(
    private readonly parts: LabNodeParts,
    private readonly plug: Plug,
    node: NetworkedReplica<Stamp>,
    private readonly disk: RestoredDisk | null,
  ) {
    this.#node = node;
    const { enabled, inputBytes } = parts.config.trace;
    if (enabled && inputBytes > 0)
      plug.instruments.record(node.core.registers?.registers ?? null, inputBytes);
  }

  get operations(): NetworkedReplica['operations'] {
    return this.#node.operations;
  }

  get custom(): CustomHost {
    return moduleOf(this.plug);
  }

  get urgentStatusKey(): string {
    return this.#node.urgentStatusKey;
  }

  bootstrapState(): BootstrapState | null {
    return this.#node.bootstrapState();
  }

  get subscriptions(): NetworkedReplica['subscriptions'] {
    return this.#node.subscriptions;
  }

  status(): LabStatus {
    const { raft, driver } = this.#node.core;
    const status = this.#node.status();
    const nameOf = (id: MemberId): string | null => this.#node.nameOf(id);
    return {
      ...status,
      counters: { ...status.counters, ...this.plug.counters },
      traffic: this.plug.traffic.views(new Set(status.members.map(({ id }) => id as MemberId))),
      registers: this.#registerStatus(),
      detail: {
        ...detailOf(raft, driver.deferredTicks, nameOf),
        registers: registersOf(this.plug.instruments.registers, nameOf),
        custom: this.plug.custom?.detail(),
      },
    };
  }

  // ── Calls from users and tests ────────────────────────────────────────────────────────────────

  async openSession(timeoutMs: number): Promise<SessionResult> {
    return new Promise((resolve) => this.#node.core.clients.open(timeoutMs, resolve));
  }

  async change(
    kind: 'promote' | 'remove' | 'transfer',
    name: string,
    timeoutMs: number,
  ): Promise<WriteResult> {
    const id = this.#idOf(name);
    if (id === null) return { outcome: 'failed', code: 'invalid', reason: `There is no member "${name}".` };
    const { driver } = this.#node.core;
    const responseOf = (result: OperationResult): WriteResult =>
      result.outcome === 'ok' ? { outcome: 'ok', index: result.index, term: result.term } : result;
    const { trace } = this.plug.instruments;
    return new Promise((resolve) => {
      const onResult =
        trace?.operations.follow(kind, name, responseOf, resolve) ??
        ((result: OperationResult) => resolve(responseOf(result)));
      if (kind === 'transfer') driver.request({ kind, to: id }, timeoutMs, onResult);
      else driver.changeMembers([{ kind, id }], timeoutMs, onResult);
    });
  }

  async ping(name: string, timeoutMs: number): Promise<PingResult> {
    const id = this.#idOf(name);
    if (id === null) return { ok: false, reason: `There is no member "${name}".` };
    if (id === this.parts.memberId) return { ok: true, rttMs: 0 };
    const rttMs = await this.#node.pinger.ping(id, timeoutMs);
    return rttMs === null ? { ok: false, reason: `${name} did not respond in time.` } : { ok: true, rttMs };
  }

  /** Returns the log entries from index `from` to `to`, omitting any that have been compacted. */
  log(from: number, to: number): LogEntryView[] {
    const { raft, values } = this.#node.core;
    return entriesIn(raft, values, from, to);
  }

  content(known: KnownContent): ContentAnswer & Pick<NodeDetail, 'restored'> {
    const { raft, values } = this.#node.core;
    const answer = contentOf(raft, values, known);
    return { ...answer, restored: this.disk?.describe(values, answer) };
  }

  excerpt(filter: string, limit: number, valueLength: number): Promise<StatesExcerpt> {
    return excerptOf(this.#node.core.values, filter, limit, valueLength);
  }

  /** Captures the whole state at the moment at which the read is answered. */
  async captureStates(consistency: Consistency, timeoutMs: number): Promise<StatesCapture | Failure> {
    return new Promise((resolve) => {
      const done = (result: ItemsResult): void => {
        if (result.outcome !== 'ok') {
          resolve(result);
          return;
        }
        const { commitIndex, lastIndex } = result;
        const capture = this.#captured.add(this.#node.core.values.entries());
        resolve({ capture, first: this.#captured.page(capture, 0), commitIndex, lastIndex });
      };
      this.operations.items(done, { method: 'items', of: [], consistency }, timeoutMs);
    });
  }

  capturedStates(capture: number, from: number): StatesPage {
    return this.#captured.page(capture, from);
  }

  setRules(rules: readonly FaultRule[]): void {
    this.plug.setRules(rules);
  }

  pause(): void {
    this.#node.core.driver.pause();
    this.#node.core.registers?.pause();
    this.plug.custom?.setPaused(true);
  }

  resume(): void {
    this.#node.core.driver.resume();
    this.#node.core.registers?.resume();
    this.plug.custom?.setPaused(false);
  }

  /** See `LabNodeApi.takeSnapshot`. */
  async takeSnapshot(timeoutMs: number, awaited: number | null): Promise<Failure | number | null> {
    const { raft, driver } = this.#node.core;
    const appliedIndex = awaited ?? raft.appliedIndex;
    if (snapshotIndex(raft) >= appliedIndex) return null;
    const reason = driver.stoppedReason;
    if (reason !== null) return { outcome: 'failed', code: 'not-running', reason };
    return new Promise((resolve) => {
      const finish = (result: Failure | number | null): void => {
        cancel();
        this.plug.awaitingSnapshot.delete(check);
        resolve(result);
      };
      const check = (): void => {
        if (snapshotIndex(raft) >= appliedIndex) finish(null);
      };
      const cancel = systemClock.after(timeoutMs, () => {
        if (raft.snapshots.inFlight !== null && !driver.isPaused) finish(appliedIndex);
        else
          finish({
            outcome: 'unknown',
            code: 'timed-out',
            reason: 'The snapshot timed out.',
          });
      });
      this.plug.awaitingSnapshot.add(check);
      if (awaited === null) driver.compact();
    });
  }

  campaign(): WriteResult {
    const { raft, driver } = this.#node.core;
    const kind = findMember(configurationInForce(raft).configuration, this.parts.memberId)?.kind;
    const rejection = driver.stoppedReason ?? (kind === 'voter' ? null : 'Only a voter can be elected.');
    if (rejection !== null) return { outcome: 'failed', code: 'invalid', reason: rejection };
    this.parts.tracer?.record({ kind: 'campaign' });
    driver.campaign();
    return { outcome: 'ok', index: raft.log.lastIndex, term: raft.term };
  }

  /** The recorded inputs to this node's cores, for replay. Null if recording is off. */
  recording(): string | null {
    return this.plug.instruments.recording?.export(this.#node.nameOf(this.parts.memberId)) ?? null;
  }

  get stateBytes(): number {
    return this.#node.stateBytes;
  }

  setQuota(quota: QuotaState): void {
    this.#node.setQuota(quota);
  }

  fail(error: StorageError): void {
    this.parts.tracer?.record({ kind: 'error', message: error.message });
    this.#node.fail(error);
  }

  async close(): Promise<void> {
    this.plug.custom?.close();
    await this.#node.close();
    this.parts.tracer?.log.close();
  }

  #registerStatus(): RegisterStatus {
    const { number, replicas, ready } = this.#node.core.machine.epochs.epoch;
    const names = (ids: readonly MemberId[]): string[] => ids.map((id) => this.#node.nameOf(id) ?? id);
    return { epoch: number, replicas: names(replicas), ready: names(ready) };
  }

  #idOf(name: string): MemberId | null {
    const members = allMembers(configurationInForce(this.#node.core.raft).configuration);
    return members.find((member) => member.name === name)?.id ?? null;
  }
}

/** Everything that the lab plugs into a node: the quorum registers, a user's algorithm, and instruments. */
class Plug extends InstrumentPlug {
  readonly traffic = new NodeTraffic();
  readonly awaitingSnapshot = new Set<() => void>();
  /** Counts the messages that the proxy dropped because a queue was full. */
  readonly counters: Record<string, number> = {};
  readonly registers: NonNullable<Instrumentation<Stamp>['registers']>;
  readonly custom: CustomHost | null;
  #raft: Raft | null = null;

  constructor(
    private readonly parts: LabNodeParts,
    stored: Awaited<ReturnType<LabNodeParts['storage']['loadRegisters']>>,
  ) {
    const { config, memberId, tracer } = parts;
    super({
      clock: systemClock,
      now: wallClock,
      tracer,
      seed: config.proxy.seed,
      proxySeed: mixSeed(config.proxy.seed, memberId),
      nameOf: (id) => this.#nameOf(id),
      onFault: (what, to) => {
        this.traffic.onFault(what, to);
        if (what === 'hold-overflow' || what === 'delay-overflow') this.#onProxyOverflow(what);
      },
    });
    this.registers = withRegisters({
      options: registerOptions(memberId, config),
      stored,
      rules: registerRules,
      proposeMs: config.timing.requestTimeoutMs,
    });
    this.custom = createHost(parts, {
      send: (message) => this.send(message),
      isDiskShort: () => this.#raft?.disk.isShort === true,
    });
  }

  readonly invoke: Invoke = async ({ f, args }, timeoutMs) => {
    const result = await moduleOf(this).invoke(f, JSON.parse(args) as unknown[], timeoutMs);
    return result.outcome === 'ok' ? { outcome: 'ok', value: JSON.stringify(result.result) } : result;
  };

  reviewVoters(): void {
    if (this.#raft !== null) this.custom?.setConfiguration(configurationInForce(this.#raft).configuration);
  }

  override observe(raft: Raft, deliver: (message: Message, stamp: Stamp | null) => boolean): NodeHooks {
    const observer = super.observe(raft, deliver);
    this.#raft = raft;
    return {
      ...observer,
      onStep: (inputs, effects) => {
        observer.onStep?.(inputs, effects);
        this.reviewVoters();
      },
      onStop: (reason) => {
        observer.onStop?.(reason);
        this.custom?.close();
      },
      onEvent: (event) => {
        observer.onEvent?.(event);
        this.#onEvent(event);
      },
    };
  }

  override send(message: Message): void {
    this.traffic.onSent(message.to);
    super.send(message);
  }

  override onReceived(message: Message, stamp: Stamp | null): void {
    super.onReceived(message, stamp);
    this.traffic.onReceived(message.from);
    if (message.type === 'custom') this.custom?.receive(message);
  }

  override onRejected(what: 'frames' | 'messages', reason: string, isFirst: boolean): void {
    super.onRejected(what, reason, isFirst);
    const text =
      what === 'frames'
        ? `A frame from another tab was dropped: ${reason}.`
        : `A message was rejected (${reason}).`;
    if (isFirst) this.parts.onNotice({ level: 'warning', text });
  }

  #onEvent(event: DriverEvent): void {
    if (event.kind === 'snapshot') for (const check of this.awaitingSnapshot) check();
    const { memberId, config } = this.parts;
    const nameOf = (id: MemberId): string | null => (id === memberId ? 'This tab' : this.#nameOf(id));
    const notice = describeEvent(event, nameOf, config.algorithm !== undefined);
    if (notice !== null) this.parts.onNotice(notice);
  }

  /** Counts every overflow, and reports only the first one: a fault rule may cause thousands. */
  #onProxyOverflow(what: string): void {
    const counter = `messages-${what}`;
    const count = (this.counters[counter] ?? 0) + 1;
    this.counters[counter] = count;
    const text = `A fault rule’s queue is full, so further messages are dropped (${what}).`;
    if (count === 1) this.parts.onNotice({ level: 'warning', text });
  }

  #nameOf(id: MemberId): string | null {
    if (this.#raft === null) return null;
    return findMember(configurationInForce(this.#raft).configuration, id)?.name ?? null;
  }
}

function registerOptions(id: MemberId, { timing, limits }: PageConfig): RegisterOptions {
  return {
    id,
    maxOperations: limits.pendingRequests,
    resendTicks: ticksOf(2 * timing.heartbeatMs, timing.tickMs),
    maxStateBytes: MAX_STATE_BYTES,
    maxTransferBytes: limits.appendBytes,
  };
}

function moduleOf({ custom }: Plug): CustomHost {
  return custom ?? broken('the page calls only a configured algorithm');
}
