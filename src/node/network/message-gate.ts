import type { Message } from '../../core/message.ts';
import type { GateCommand, GateEvent } from '../contract/contract.ts';

/** Further messages are dropped while this many wait for the page. */
const MAX_WAITING = 10_000;

/**
 * Holds each message until the node's own page lets it pass or drops it. `tabraft/devtools` injects faults through it,
 * so that an app's worker needs no fault proxy.
 */
export class MessageGate {
  isActive = true;
  readonly #waiting = new Map<number, () => void>();
  #lastId = 0;

  constructor(private readonly port: MessagePort) {
    port.onmessage = ({ data }: MessageEvent<GateCommand>) => this.#onCommand(data);
    port.postMessage({ type: 'active' } satisfies GateEvent);
  }

  /** Returns false if the message is dropped at once. */
  hold({ from, to }: Message, pass: () => void): boolean {
    if (this.#waiting.size >= MAX_WAITING) return false;
    this.#lastId += 1;
    this.#waiting.set(this.#lastId, pass);
    this.port.postMessage({ type: 'held', id: this.#lastId, from, to } satisfies GateEvent);
    return true;
  }

  #onCommand(command: GateCommand): void {
    if (command.type === 'remove') {
      this.isActive = false;
      this.port.close();
      for (const pass of this.#waiting.values()) pass();
      this.#waiting.clear();
      return;
    }
    if (command.type === 'pass') this.#waiting.get(command.id)?.();
    this.#waiting.delete(command.id);
  }
}
