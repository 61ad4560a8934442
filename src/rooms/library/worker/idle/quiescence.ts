import type { Message, PingMessage } from '../../../../core/message.ts';
import type { IdleMessage } from './idle-deps.ts';
import { IdleRounds, type RoundsDeps } from './idle-rounds.ts';
import { IdleNode, WAKE_NONCE } from './idle-node.ts';

/**
 * Makes an idle room quiescent: periodic ping rounds replace heartbeats, ordinary pings and lease renewals
 * (docs/decisions/time.md). Any input to the Raft core wakes the node.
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

  /** Lets a leader check whether the room can become quiescent. Call this after each turn of the driver. */
  onTurn(): void {
    if (!this.#isClosed) this.#rounds.onTurn();
  }

  /** Ends quiescence. Call this at any sign that a tab has joined or left, or that the network has changed. */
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
        // Defer this message, so that the Raft core first processes those that arrived before it.
        clock.soon(() => this.#onRound(message as IdleMessage));
        return true;
      }
      if (message.nonce === WAKE_NONCE || !pinger.isReachable(from)) this.wake();
      return message.nonce === WAKE_NONCE;
    }
    // Drop late responses to the last heartbeats and appends, so that they do not wake a quiescent leader.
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
