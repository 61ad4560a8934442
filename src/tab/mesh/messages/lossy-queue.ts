import type { Web } from '../../net/web.ts';
import { CreditWindow } from '../../../node/transport/credit-window.ts';

const MIN_WINDOW_CHARS = 4096;
/** The queue's capacity, which fits the largest burst that a tab's channels may send. */
export const MAX_WAITING_CHARS = 64 * 1024;

/**
 * Sends lossy messages over one path, no faster than the path carries them. They wait here and not in the network,
 * where they would delay the node's frames. If too many wait, the oldest are dropped.
 */
export class LossyQueue {
  readonly #window: CreditWindow;
  readonly #waiting: string[] = [];
  #waitingChars = 0;

  /** `send` receives a batch of newline-separated messages, because the browser has a high fixed cost per send. */
  constructor(
    private readonly web: Pick<Web, 'clock' | 'inNextTask'>,
    private readonly send: (lines: string) => void,
  ) {
    this.#window = new CreditWindow(web.clock, { minBytes: MIN_WINDOW_CHARS });
  }

  get counters(): Record<string, number> {
    return { lossyChars: this.#waitingChars, lossyWindowChars: this.#window.unacknowledgedBytes };
  }

  add(text: string): void {
    this.#waiting.push(text);
    this.#waitingChars += text.length;
    while (this.#waitingChars > MAX_WAITING_CHARS) this.#take();
    this.web.inNextTask(this.#drain);
  }

  /** Removes the messages that wait, so that another path can carry them. */
  takeWaiting(): string[] {
    this.#waitingChars = 0;
    return this.#waiting.splice(0);
  }

  onEcho(): void {
    this.#window.onAck();
    this.#drain();
  }

  readonly #drain = (): void => {
    const lines: string[] = [];
    while (this.#waiting.length > 0 && this.#window.hasCredit) {
      const text = this.#take();
      lines.push(text);
      const needsAck = this.#window.needsAck(text.length);
      this.#window.onSent(text.length, needsAck);
      if (needsAck) lines.push('{"type":"probe"}');
    }
    if (lines.length > 0) this.send(lines.join('\n'));
  };

  #take(): string {
    const text = this.#waiting.shift() ?? '';
    this.#waitingChars -= text.length;
    return text;
  }
}
