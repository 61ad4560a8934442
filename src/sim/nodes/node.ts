import type { RegisterOptions } from '../../core/abd/interface.ts';
import type { MemberId } from '../../core/common/ids.ts';
import type { KeyValueMachine } from '../../core/kv/machine.ts';
import type { Message } from '../../core/message.ts';
import type { Effect, RaftOptions } from '../../core/raft/interface.ts';
import type { LogEntry } from '../../core/raft/log-entry.ts';
import type { Raft } from '../../core/raft/state.ts';
import { nextInteger, type Random } from '../../core/common/random.ts';
import type { SessionMachine } from '../../core/session/machine.ts';
import type { FaultRule } from '../../shared/config/fault-rule.ts';
import { Instruments } from '../../instruments/instruments.ts';
import { createReplica, createState, type RegisterPart, type Replica } from '../../node/replica/replica.ts';
import { withRegisters } from '../../node/replica/registers.ts';
import { Subscriptions } from '../../node/operations/subscriptions.ts';
import type { Driver, DriverEvent } from '../../node/driver/driver.ts';
import type { RegisterRouter } from '../../node/driver/register-router.ts';
import type { Lease } from '../../node/session/lease.ts';
import type { NodeSession } from '../../node/session/session.ts';
import type { StateMachine } from '../../node/driver/state-machine.ts';
import type { Storage } from '../../node/storage/storage.ts';
import type { Stamp, Tracer } from '../../instruments/trace/log/tracer.ts';
import type { AssembledParts } from '../common/assembled-parts.ts';
import type { CrashOutcome, SimDisk } from '../disk/disk.ts';
import { laterMachineFrom } from './later-release.ts';
import type { Mutant } from '../common/mutant.ts';
import type { Parcel } from './network.ts';
import { Process, type Scheduler } from '../common/scheduler.ts';
import { dateOf, MAX_RECORDED_BYTES, type SimTraces } from '../common/traces.ts';

export interface SimNodeParts {
  readonly scheduler: Scheduler;
  readonly random: Random;
  readonly options: RaftOptions;
  readonly disk: SimDisk;
  /** The cluster version from which the state has a field that older nodes do not know. */
  readonly laterLevel: number;
  readonly mutant: Mutant | null;
  /** Returns the register options for the node's next start, or null if the cluster has no registers. */
  registers(): RegisterOptions | null;
  /** Chooses the members that hold the registers. */
  readonly replicasFor: (voters: readonly MemberId[]) => readonly MemberId[];
  nameOf(id: MemberId): string | null;
  send(parcel: Parcel): void;
  /** The trace collector, or null if tracing is off. */
  readonly traces: SimTraces | null;
  /** The tracer for a new run. Null: there is no trace. */
  tracerOf(process: Process): Tracer | null;
  /** A storage promise has settled, or a chain of promises has begun. Its handlers must run before the next event. */
  onSettled(): void;
  readonly observer: SimObserver;
}

const PROPOSE_MS = 2000;
/** The state of all nodes is compared after each entry whose index is a multiple of this. */
const COMPARED_EVERY = 4;

/** Whether the driver performs this effect in an async function, which starts a promise chain. */
const startsChain = ({ type }: Effect): boolean =>
  type === 'snapshot' || type === 'stagePart' || type === 'loadState' || type === 'sendPart';

/** A command that a node has applied. `timeMs` is log time. */
export interface Applied {
  readonly index: number;
  readonly timeMs: number;
  readonly command: Uint8Array;
  readonly answer: Uint8Array;
}

/** Observes everything that a node does, without changing it. */
export interface SimObserver {
  onStart(node: SimNode): void;
  onTurn(node: SimNode): void;
  onEvent(node: SimNode, event: DriverEvent): void;
  onApply(node: SimNode, applied: Applied): void;
  /** The state machine's snapshot after entry `index`. It is called at some indexes only. */
  onState(node: SimNode, index: number, snapshot: Uint8Array): void;
  onAppend(node: SimNode, entry: LogEntry, prevTerm: number): void;
  onTruncated(node: SimNode, from: number): void;
  onReset(node: SimNode, index: number): void;
  onStop(node: SimNode, reason: string): void;
  /** Called once the node is assembled, before it starts running. */
  onAssembled(node: SimNode, parts: AssembledParts): void;
}

/** One run of a member, from its start to its crash. */
interface Run extends AssembledParts {
  readonly instruments: Instruments;
  readonly rules: Record<'nemesis' | 'person', readonly FaultRule[]>;
}

/** A member of a simulated cluster. It runs the same node as a tab, with a simulated clock, disk and network. */
export class SimNode {
  #run: Run;
  /** How often this member has restarted. */
  incarnation = 0;
  /** If true, `restart` does nothing. */
  staysDown = false;
  /** The highest cluster version that this member supports. A change applies from its next start on. */
  level: number;

  constructor(readonly parts: SimNodeParts) {
    this.level = parts.options.level;
    this.#run = this.#start();
    parts.observer.onStart(this);
  }

  get id(): MemberId {
    return this.parts.options.id;
  }

  get disk(): SimDisk {
    return this.parts.disk;
  }

  get process(): Process {
    return this.#run.process;
  }

  get raft(): Raft {
    return this.#run.node.raft;
  }

  get driver(): Driver {
    return this.#run.node.driver;
  }

  get values(): KeyValueMachine {
    return this.#run.node.values;
  }

  get machine(): SessionMachine {
    return this.#run.node.machine;
  }

  get registers(): RegisterRouter | null {
    return this.#run.node.registers;
  }

  get session(): NodeSession {
    return this.#run.node.session;
  }

  get lease(): Lease {
    return this.#run.node.lease;
  }

  get replica(): Replica {
    return this.#run.node;
  }

  get trace(): Instruments['trace'] {
    return this.#run.instruments.trace;
  }

  get registerWatch(): Instruments['registers'] {
    return this.#run.instruments.registers;
  }

  /** Replaces the fault rules of one source, until the next restart. */
  setRules(source: 'nemesis' | 'person', rules: readonly FaultRule[]): void {
    const { instruments, rules: all } = this.#run;
    all[source] = rules;
    instruments.proxy.setRules([...all.nemesis, ...all.person]);
  }

  /** Whether the node is running. A frozen node counts as running. */
  get isUp(): boolean {
    return this.process.isAlive && this.driver.stoppedReason === null;
  }

  receive(message: Message, stamp: Stamp | null): void {
    const { process, node, instruments } = this.#run;
    process.run(() => {
      instruments.received(message, stamp);
      node.receive(message);
    });
  }

  /** Kills the node at once, as when the tab or the machine dies. */
  crash(): CrashOutcome {
    if (!this.process.isAlive) return 'no-write';
    this.process.kill();
    return this.parts.disk.crash();
  }

  /** Crashes the node, and ignores the restarts that are still scheduled. */
  crashForGood(): void {
    this.staysDown = true;
    this.crash();
  }

  restart(): void {
    if (this.staysDown) return;
    if (this.process.isAlive) this.crash();
    this.incarnation += 1;
    this.#run = this.#start();
    this.parts.observer.onStart(this);
  }

  #start(): Run {
    const { scheduler, random, disk, mutant, traces, observer, laterLevel } = this.parts;
    const process = new Process(scheduler);
    const { level } = this;
    const options = { ...this.parts.options, level, seed: nextInteger(random, 0, 0xffffffff) };
    const createMachine = mutant?.machine ?? (level >= laterLevel ? laterMachineFrom(laterLevel) : undefined);
    const instrumented: { by: Instruments | null } = { by: null };
    const registers = this.#registers();
    const storage = this.#storage(process);
    const state = createState(createMachine);
    const { stored } = disk;
    if (stored.snapshot?.data === null) disk.restore(stored.snapshot, state.machine);
    const node = createReplica({
      options,
      random,
      clock: process,
      stored,
      state,
      storage,
      maxPausedMessages: 1000,
      send: (message) => instrumented.by?.send(message),
      ...(registers === null ? {} : { registers }),
      ...(mutant?.rules === undefined ? {} : { rules: mutant.rules }),
      ...(mutant?.lockRules === undefined ? {} : { lockRules: mutant.lockRules }),
      observe: (raft) => {
        this.#observeLog(raft);
        const instruments = this.#instrument(raft, process);
        instrumented.by = instruments;
        // Apply the mutant last, so that the observers also see its faulty behavior.
        mutant?.prepare?.(raft);
        return {
          storage: (storage) => instruments.storage(storage),
          machine: (machine) => this.#observed(machine),
          onStep: (inputs, effects) => {
            instruments.onStep(inputs, effects);
            if (effects.some(startsChain)) this.parts.onSettled();
          },
          onRegisterStep: instruments.onRegisterStep,
          onEvent: (event) => {
            instruments.onEvent(event);
            observer.onEvent(this, event);
          },
          onTurn: () => observer.onTurn(this),
          onStop: (reason) => {
            instruments.onStop(reason);
            observer.onStop(this, reason);
          },
        };
      },
    });
    mutant?.disk?.(node.driver.disk);
    const instruments = instrumented.by;
    if (instruments === null) throw new Error('createReplica has not called observe');
    if (traces !== null) {
      instruments.record(node.registers?.registers ?? null, MAX_RECORDED_BYTES);
      traces.add(this.id, instruments.recording);
    }
    const assembled = { process, node, subscriptions: new Subscriptions(node, process, () => false) };
    mutant?.assembled?.(assembled);
    observer.onAssembled(this, assembled);
    return { ...assembled, instruments, rules: { nemesis: [], person: [] } };
  }

  #instrument(raft: Raft, process: Process): Instruments {
    const { random } = this.parts;
    return new Instruments(raft, {
      clock: process,
      proxy: { seed: nextInteger(random, 0, 0xffffffff), maxDelayed: 1000, maxHeld: 1000 },
      tracer: this.parts.tracerOf(process),
      now: () => dateOf(process),
      nameOf: (id) => this.parts.nameOf(id),
      deliver: (message, stamp) => {
        this.parts.send({ message, stamp });
        return true;
      },
    });
  }

  /** Creates the node's register component, or returns null if the cluster has no registers. */
  #registers(): RegisterPart | null {
    const { disk, mutant, replicasFor } = this.parts;
    const options = this.parts.registers();
    if (options === null) return null;
    const stored = mutant?.storedRegisters?.(disk.storedRegisters) ?? disk.storedRegisters;
    return withRegisters({
      options,
      stored,
      proposeMs: PROPOSE_MS,
      replicasFor,
      ...(mutant?.registerRules === undefined ? {} : { rules: mutant.registerRules }),
    });
  }

  #observeLog({ log }: Raft): void {
    const append = log.append.bind(log);
    log.append = (entry) => {
      this.parts.observer.onAppend(this, entry, log.lastTerm);
      append(entry);
    };
    const truncateFrom = log.truncateFrom.bind(log);
    log.truncateFrom = (index) => {
      truncateFrom(index);
      this.parts.observer.onTruncated(this, index);
    };
    const reset = log.reset.bind(log);
    log.reset = (base) => {
      reset(base);
      this.parts.observer.onReset(this, base.index);
    };
  }

  #storage(process: Process): Storage {
    const { disk, mutant } = this.parts;
    const storage = disk.open(process, () => this.parts.onSettled());
    return mutant?.storage?.(storage) ?? storage;
  }

  #observed(machine: StateMachine): StateMachine {
    return {
      apply: (command, index, timeMs) => {
        const answer = machine.apply(command, index, timeMs);
        const { observer } = this.parts;
        observer.onApply(this, { index, timeMs, command, answer });
        if (index % COMPARED_EVERY === 0) observer.onState(this, index, machine.snapshot());
        return answer;
      },
      get bytes() {
        return machine.bytes;
      },
      growthBy: (command) => machine.growthBy(command),
      upgrade: (clusterVersion, index) => machine.upgrade(clusterVersion, index),
      snapshot: () => machine.snapshot(),
      capture: (chunkBytes) => machine.capture(chunkBytes),
      restore: (data) => machine.restore(data),
      restoring: () => machine.restoring(),
    };
  }
}
