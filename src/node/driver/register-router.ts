import { unreachable } from '../../core/common/assert.ts';
import { encodeEpochCommand, nextEpoch, type Epoch } from '../../core/abd/epochs.ts';
import type {
  RegisterEffect,
  RegisterInput,
  RegisterOperation,
  RegisterResult,
} from '../../core/abd/interface.ts';
import type { RegisterMessage } from '../../core/abd/message.ts';
import type { Registers } from '../../core/abd/registers.ts';
import type { MemberId, RequestId } from '../../core/common/ids.ts';
import { encodeEnvelope } from '../../core/session/envelope.ts';
import { NO_CHANGES } from '../storage/storage.ts';
import type { Clock } from '../../shared/base/clock.ts';
import type { Disk } from './disk.ts';
import { Outbox } from './outbox.ts';
import { PendingRequests } from './pending-requests.ts';
import { Ticker } from './ticker.ts';

export interface RegisterRouterOptions {
  readonly tickMs: number;
  /**
   * The id of the first request. It is random, so that a restarted node neither reuses a write tag nor mistakes a late
   * response for the response to a new request.
   */
  readonly firstRequest: RequestId;
  readonly maxPausedMessages: number;
}

export interface RegisterRouterDeps {
  readonly clock: Clock;
  /** Raft's write queue. Sharing it lets register writes and log writes be merged. */
  readonly disk: Disk;
  /** Sends a message to a peer through the fault proxy. The message may be lost. */
  send(message: RegisterMessage): void;
  /** Tries to put a command into the log. Calls `done` whether or not that succeeded. */
  propose(command: Uint8Array, done: () => void): void;
  /** The newest epoch (a numbered replica set for the registers) that this node has applied from the log. */
  epoch(): Epoch;
  /** The voters that the replica set should match. Null unless this node leads and its configuration is committed. */
  votersToFollow(): readonly MemberId[] | null;
  /** Called after each step of the core, before any of its effects is carried out. */
  onStep?(inputs: readonly RegisterInput[], effects: readonly RegisterEffect[]): void;
  /** Called when a message is dropped because the paused node's buffer is full. */
  onOverflow(): void;
  /** The core threw an error, which is a bug. */
  onError(error: unknown): void;
}

type OnResult = (result: RegisterResult) => void;

/** How often, in ticks, the leader checks whether the registers' replica set still matches the voters. */
const MANAGE_TICKS = 10;

/**
 * The driver of the quorum registers (ABD): it passes inputs to their core and performs the effects. It runs alongside
 * Raft's driver and writes to the same disk.
 */
export class RegisterRouter {
  readonly #outbox: Outbox<RegisterMessage>;
  readonly #ticker: Ticker;
  #inputs: RegisterInput[] = [];
  #isScheduled = false;
  #isPaused = false;
  #stopped: string | null = null;
  readonly #requests: PendingRequests<RegisterResult>;
  #ticks = 0;
  #epoch: Epoch | null = null;
  #isProposing = false;
  #isDiskShort = false;

  constructor(
    readonly registers: Registers,
    private readonly options: RegisterRouterOptions,
    private readonly deps: RegisterRouterDeps,
  ) {
    this.#requests = new PendingRequests(options.firstRequest);
    this.#outbox = new Outbox((message) => this.#deliver(message));
    this.#ticker = new Ticker(deps.clock, options.tickMs, {
      uneventful: () => this.#uneventfulTicks(),
      onTicks: (count) => this.#onTicks(count),
      onGap: () => undefined,
    });
    this.#ticker.start();
  }

  receive(message: RegisterMessage): void {
    if (this.#isPaused && this.#inputs.length >= this.options.maxPausedMessages) {
      this.deps.onOverflow();
      return;
    }
    this.#feed({ type: 'message', message });
  }

  /** Runs one client operation, and calls `onResult` exactly once. */
  request(operation: RegisterOperation, timeoutMs: number, onResult: OnResult): void {
    const rejection = this.#stopped ?? (this.#isPaused ? 'This node is paused.' : null);
    if (rejection !== null) {
      onResult({ outcome: 'failed', code: 'not-running', reason: rejection });
      return;
    }
    const request = this.#requests.add(this.deps.clock.now() + timeoutMs, onResult);
    this.#feed({ type: 'request', request, operation });
  }

  /** Tells the registers' core whether disk space is almost exhausted. */
  setDiskShort(isShort: boolean): void {
    if (isShort === this.#isDiskShort) return;
    this.#isDiskShort = isShort;
    this.#feed({ type: 'disk', isShort });
  }

  /** Called when this node may have applied more of the log. */
  onLog(): void {
    const epoch = this.deps.epoch();
    if (epoch === this.#epoch || epoch.number === 0) return;
    this.#epoch = epoch;
    this.#feed({ type: 'epoch', epoch });
  }

  pause(): void {
    this.#isPaused = true;
    this.#ticker.stop();
    this.#outbox.setPaused(true);
  }

  resume(): void {
    this.#isPaused = false;
    if (this.#stopped === null) this.#ticker.start();
    this.#outbox.setPaused(false);
    this.#schedule();
  }

  /** Stops for good. Operations in progress end as `unknown`, because a replica may have stored something. */
  stop(reason: string): void {
    this.#stopped = reason;
    this.#ticker.stop();
    this.#inputs = [];
    this.#outbox.clear();
    this.#requests.respondToAll({
      outcome: 'unknown',
      code: 'not-running',
      reason: `This node stopped. ${reason}`,
    });
  }

  #uneventfulTicks(): number {
    const isIdle = this.registers.isIdle && this.#requests.size === 0;
    return isIdle ? MANAGE_TICKS - 1 - (this.#ticks % MANAGE_TICKS) : 0;
  }

  #onTicks(count: number): void {
    for (let told = 0; told < count; told += 1) {
      this.#ticks += 1;
      if (!this.registers.isIdle) this.#push({ type: 'tick' });
      if (this.#ticks % MANAGE_TICKS === 0) this.#followVoters();
    }
    for (const request of this.#requests.due(this.deps.clock.now())) this.#push({ type: 'expire', request });
    // Set the timer here. A turn normally does that, but ticks start no turn while the registers are idle.
    this.#ticker.scheduleWake();
  }

  #followVoters(): void {
    const voters = this.deps.votersToFollow();
    const command = voters === null ? null : nextEpoch(this.deps.epoch(), voters);
    if (command !== null) this.#propose(encodeEpochCommand(command));
  }

  #propose(command: Uint8Array): void {
    // Propose one command at a time. A skipped command is proposed again on a later tick if it is still needed.
    if (this.#isProposing) return;
    this.#isProposing = true;
    this.deps.propose(encodeEnvelope({ kind: 'epochs', command }), () => {
      this.#isProposing = false;
    });
  }

  #feed(input: RegisterInput): void {
    this.#ticker.catchUp();
    this.#push(input);
  }

  #push(input: RegisterInput): void {
    if (this.#stopped !== null) return;
    this.#inputs.push(input);
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled || this.#inputs.length === 0) return;
    this.#isScheduled = true;
    this.deps.clock.soon(() => this.#runTurn());
  }

  #runTurn(): void {
    this.#isScheduled = false;
    if (this.#isPaused || this.#stopped !== null) return;
    const inputs = this.#inputs;
    this.#inputs = [];
    try {
      const effects = this.registers.step(inputs);
      this.deps.onStep?.(inputs, effects);
      for (const effect of effects) this.#carryOut(effect);
    } catch (error) {
      this.deps.onError(error);
    }
    this.#ticker.scheduleWake();
  }

  #carryOut(effect: RegisterEffect): void {
    switch (effect.type) {
      case 'persist': {
        const { sequence, registers, state } = effect;
        this.deps.disk.write({ ...NO_CHANGES, registers, replica: state }, () => this.#onDurable(sequence));
        return;
      }
      case 'send':
        this.#outbox.send(effect.message, effect.awaits);
        return;
      case 'reply':
        this.#requests.answer(effect.request, effect.result);
        return;
      case 'ready':
        this.#propose(
          encodeEpochCommand({ kind: 'ready', number: effect.epoch, member: this.registers.options.id }),
        );
        return;
      default:
        unreachable(effect);
    }
  }

  /** Sends a message, or delivers it locally if it is addressed to this member. */
  #deliver(message: RegisterMessage): void {
    if (message.to === this.registers.options.id) this.receive(message);
    else this.deps.send(message);
  }

  #onDurable(sequence: number): void {
    this.#outbox.onDurable(sequence);
    this.#feed({ type: 'persisted', sequence });
  }
}
