import type { Message, PingMessage } from '../../../core/message.ts';
import type { IdleMessage } from './idle-deps.ts';
import { IdleRounds, type RoundsDeps } from './idle-rounds.ts';
import { IdleNode, WAKE_NONCE } from './idle-node.ts';

/**
 * An idle room becomes quiescent: one round of pings replaces heartbeats, other pings and lease renewals
 * (docs/decisions/idle-rooms.md). Any input to the core wakes a node.
 */
export class Quiescence {
  readonly #node: IdleNode;
  readonly #rounds: IdleRounds;
  #isClosed = false;

  constructor(private readonly deps: RoundsDeps) {
    const send = (message: PingMessage): void => {
      if (message.to !== deps.raft.id) deps.send(message);
      else if (message.nonce === WAKE_NONCE) this.wake();
      else this.#onRound(message as IdleMessage);
    };
    this.#rounds = new IdleRounds({ ...deps, send }, () => this.wake());
    this.#node = new IdleNode({ ...deps, send }, () => this.#rounds.onWork());
  }

  /** Call it after each turn of the driver. */
  onTurn(): void {
    if (!this.#isClosed) this.#rounds.onTurn();
  }

  /** Call it at any sign that a tab has joined or left, or that the network has changed. */
  wake(): void {
    this.#node.wake();
    this.#rounds.onWork();
  }

  /** Inspects each incoming message before the rest of the node. Returns true if it consumed the message. */
  receive(message: Message): boolean {
    const { clock, raft, driver, pinger } = this.deps;
    const { type, from } = message;
    if (type === 'ping' || type === 'pong') {
      if (message.rest !== undefined) {
        // The core must first take the messages that came before this one.
        clock.soon(() => this.#onRound(message as IdleMessage));
        return true;
      }
      if (message.nonce === WAKE_NONCE || !pinger.isReachable(from)) this.wake();
      return message.nonce === WAKE_NONCE;
    }
    // The responses to the last heartbeats may arrive after quiescence has begun.
    const isResponse =
      (type === 'heartbeatResponse' || type === 'appendResponse') && message.term === raft.term;
    if (isResponse && driver.isQuiescent && this.#rounds.includes(from)) return true;
    if (type === 'readIndexRequest' || driver.isQuiescent) this.wake();
    const goesToAll = type === 'heartbeat' || type === 'appendRequest';
    if (from === raft.leader && goesToAll) this.#node.onLeaderHeard();
    return false;
  }

  close(): void {
    this.#isClosed = true;
    this.#node.close();
  }

  #onRound(message: IdleMessage): void {
    if (this.#isClosed) return;
    if (message.type === 'ping') this.#node.onPing(message);
    else this.#rounds.onPong(message);
  }
}
