import { isRaftMessage, isRegisterMessage, type Message } from '../../core/message.ts';
import { KeyValueMachine } from '../../core/kv/machine.ts';
import type { Effect, Input, RaftOptions } from '../../core/raft/interface.ts';
import { takesBatches } from '../../core/raft/requests.ts';
import { RULES, type Rules } from '../../core/raft/rules.ts';
import { createRaft, type Raft } from '../../core/raft/state.ts';
import { nextInteger, type Random } from '../../core/common/random.ts';
import { SessionMachine, type InnerMachine } from '../../core/session/machine.ts';
import { uncompressedLength } from '../../core/session/envelope.ts';
import { proposalOf, whyUnreadable } from '../../core/session/proposal.ts';
import { ClientSessions } from '../session/client-sessions.ts';
import type { Clock, InShortTasks } from '../../shared/base/clock.ts';
import { Driver, type DriverDeps, type DriverEvent, type DriverOptions } from '../driver/driver.ts';
import { Expiry } from '../session/expiry.ts';
import { LOCK_RULES, type LockRules } from '../calls/held-locks.ts';
import type { RegisterRouter } from '../driver/register-router.ts';
import { ObserverProxy } from '../session/observer-proxy.ts';
import {
  NodeSession,
  SESSION_LIMITS,
  type Request,
  type SessionDeps,
  type SessionLimits,
} from '../session/session.ts';
import type { StateMachine } from '../driver/state-machine.ts';
import type { Storage, StoredState } from '../storage/storage.ts';
import { createOwnCalls, type OwnCalls } from './own-calls.ts';

/** How long to wait for a new leader to open this node's session. */
const SESSION_TIMEOUT_MS = 10_000;

export type CreateMachine = (inner: InnerMachine) => SessionMachine;

/** The replicated state of a node. */
export interface NodeState {
  readonly values: KeyValueMachine;
  readonly machine: SessionMachine;
}

export interface NodeParts extends Pick<DriverDeps, 'offerWrite'> {
  readonly options: RaftOptions;
  /** The content of `storage` when it was opened. */
  readonly stored: StoredState;
  readonly storage: Storage;
  readonly clock: Clock;
  readonly random: Random;
  /** Splits long work into short tasks, so that it does not block the worker. If absent, the work runs in one task. */
  readonly inShortTasks?: InShortTasks;
  /** How many messages a paused node keeps. Further messages are dropped, as by a full socket buffer. */
  readonly maxPausedMessages: number;
  /** Sends a message to another member. The message may be lost, delayed or duplicated. */
  readonly send: (message: Message) => void;
  /** The round-trip time on which write timeouts are based. A write takes up to two round trips. Defaults to 0. */
  readonly roundTripMs?: () => number;
  /** Like `roundTripMs`, but ignores links that have too few ping samples for a reliable estimate. */
  readonly provenRoundTripMs?: () => number;
  /** Adds the quorum registers (`withRegisters`). Absent: this node has no registers. */
  readonly registers?: RegisterPart;
  /** Replaces safety rules. Tests use this to add mutants and to see that the checks catch them. */
  readonly rules?: (raft: () => Raft) => Partial<Rules>;
  readonly lockRules?: LockRules;
  readonly limits?: SessionLimits;
  /** The state machine to use, by default a new one. If the stored snapshot is chunked, it must already be restored. */
  readonly state?: NodeState;
  /**
   * Set if `loadState` has already applied the entries up to `appliedIndex` to `state`. `snapshotVersion` is the stored
   * snapshot's cluster version, which those entries may since have raised in `state`.
   */
  readonly ahead?: { readonly appliedIndex: number; readonly snapshotVersion: number };
  /** Returns the hooks that observe the node. Called after the core is created, before its first step. */
  readonly observe?: (raft: Raft) => NodeHooks;
}

/** Hooks that observe a node. The lab uses them to record traces, and the simulator to check invariants. */
export interface NodeHooks {
  /** Returns a wrapper that observes the storage. */
  storage?(storage: Storage): Storage;
  /** Returns a wrapper that observes the state machine. */
  machine?(machine: StateMachine): StateMachine;
  /** The core has taken a step. Its effects have not been carried out yet. */
  readonly onStep?: (inputs: readonly Input[], effects: readonly Effect[]) => void;
  /** The core of the registers has taken a step. Its effects have not been carried out yet. */
  readonly onRegisterStep?: RegisterSurroundings['onStep'];
  onEvent?(event: DriverEvent): void;
  onTurn?(): void;
  onStop?(reason: string): void;
}

/** The parts of the node that its registers use. */
export interface RegisterSurroundings {
  readonly clock: Clock;
  readonly random: Random;
  readonly driver: Driver;
  readonly machine: SessionMachine;
  readonly tickMs: number;
  readonly maxPausedMessages: number;
  readonly send: (message: Message) => void;
  readonly onStep: ConstructorParameters<typeof RegisterRouter>[2]['onStep'];
  readonly onEvent: (event: DriverEvent) => void;
}

export type RegisterPart = (node: RegisterSurroundings) => RegisterRouter;

/** A complete node. Tabs, apps and the simulator all use this implementation. */
export interface Replica extends OwnCalls {
  readonly raft: Raft;
  readonly driver: Driver;
  readonly values: KeyValueMachine;
  readonly machine: SessionMachine;
  readonly registers: RegisterRouter | null;
  /** Runs this node's own commands, each at most once and in the order of the calls. */
  readonly session: NodeSession;
  /**
   * Runs the commands that this tab commits on behalf of other tabs. They keep their own order, but do not wait for the
   * commands of `session`, which may be large.
   */
  readonly sideSession: NodeSession;
  /** Runs the commands of clients that number their own commands. */
  readonly clients: ClientSessions;
  receive(message: Message): void;
}

export function createState(createMachine?: CreateMachine, historyChanges?: number): NodeState {
  const values = new KeyValueMachine(historyChanges);
  return { values, machine: createMachine?.(values) ?? new SessionMachine(values) };
}

/** Returns the core's options, without `chunkBytes` if the storage does not support chunked snapshots. */
function optionsOf({ options: { chunkBytes, ...others }, storage }: NodeParts): RaftOptions {
  return storage.staging === undefined || chunkBytes === undefined ? others : { ...others, chunkBytes };
}

function driverOptionsOf(parts: NodeParts, appliedIndex: number): DriverOptions {
  return {
    tickMs: parts.options.tickMs,
    firstRequest: nextInteger(parts.random, 1, 2 ** 40),
    maxPausedMessages: parts.maxPausedMessages,
    appliedIndex,
  };
}

export function createReplica(parts: NodeParts): Replica {
  const { clock, storage } = parts;
  const options: RaftOptions = { ...optionsOf(parts), ...(parts.offerWrite && { driverAdmitsWrites: true }) };
  const rules: Rules = { ...RULES, whyUnreadable, uncompressedLength, ...parts.rules?.(() => raft) };
  const { values, machine } = parts.state ?? createState();
  const { appliedIndex, snapshotVersion } = parts.ahead ?? {
    appliedIndex: 0,
    snapshotVersion: machine.clusterVersion,
  };
  const raft: Raft = createRaft(options, { ...parts.stored, snapshotVersion }, rules);
  const hooks = parts.observe?.(raft) ?? {};
  const onEvent = (event: DriverEvent): void => {
    hooks.onEvent?.(event);
    if (event.kind === 'leader' && event.leader !== null) session.prepare(SESSION_TIMEOUT_MS);
  };
  const driver = new Driver(raft, driverOptionsOf(parts, appliedIndex), {
    clock,
    storage: hooks.storage?.(storage) ?? storage,
    machine: hooks.machine?.(machine) ?? machine,
    inShortTasks: parts.inShortTasks,
    send: parts.send,
    offerWrite: parts.offerWrite,
    onEvent,
    onStep: (inputs, effects) => hooks.onStep?.(inputs, effects),
    onTurn: () => {
      registers?.onLog();
      expiry.onTurn();
      onTurn();
      hooks.onTurn?.();
    },
    onStop: (reason) => {
      registers?.stop(reason);
      own.applied.respondToAll();
      hooks.onStop?.(reason);
    },
  });
  const surroundings = { ...parts, driver, machine, onEvent, tickMs: options.tickMs };
  const registers = parts.registers?.({ ...surroundings, onStep: hooks.onRegisterStep }) ?? null;
  const request: Request = (operation, timeout, onResult, onLost) =>
    driver.request(proposalOf(operation), timeout, onResult, onLost);
  // Bypass `request`, which compresses commands, because observers have already compressed theirs.
  const proxy = new ObserverProxy(
    raft,
    (operation, timeout, onResult) => driver.request(operation, timeout, onResult),
    (message) => driver.send(message),
  );
  const sessionDeps: SessionDeps = {
    clock,
    request,
    limits: parts.limits ?? SESSION_LIMITS,
    maxPending: options.maxPendingRequests,
    takesBatches: () => takesBatches(raft),
  };
  const session = new NodeSession(sessionDeps);
  const expiry = new Expiry(clock, raft, machine, request);
  const ownDeps = { clock, raft, values, machine, request, session, rules: parts.lockRules ?? LOCK_RULES };
  const { roundTripMs = () => 0, provenRoundTripMs = roundTripMs } = parts;
  const { onTurn, ...own } = createOwnCalls({
    ...ownDeps,
    roundTripMs,
    provenRoundTripMs,
  });
  return {
    ...own,
    raft,
    driver,
    values,
    machine,
    registers,
    session,
    sideSession: new NodeSession(sessionDeps),
    clients: new ClientSessions(clock, request),
    receive: (message) => {
      if (isRegisterMessage(message)) registers?.receive(message);
      else if (isRaftMessage(message) && !proxy.receive(message)) driver.receive(message);
    },
  };
}
