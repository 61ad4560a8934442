import type { Report } from '../contract/contract.ts';

/**
 * Sends a page's reports to the test. The browser drops the reports of a page that is being unloaded. So a write goes
 * to the worker only after the test has confirmed its report. No write can then take effect without being in the
 * history.
 */
export class ReportOutbox {
  #reports: Report[] = [];
  #confirmed: Promise<unknown> = Promise.resolve();
  /** The number of writes and lock requests whose reports are not confirmed yet. */
  #unconfirmed = 0;

  constructor(private readonly send: (reports: readonly Report[]) => Promise<unknown>) {}

  /** The reports of one task are sent as one batch. */
  add(report: Report): void {
    if (isChange(report)) this.#unconfirmed += 1;
    if (this.#reports.push(report) === 1) queueMicrotask(() => void this.flush());
  }

  /** Resolves once the test has all reports so far. */
  async flush(): Promise<void> {
    const reports = this.#reports;
    this.#reports = [];
    if (reports.length > 0)
      this.#confirmed = this.send(reports)
        .catch(() => undefined) // It rejects only once the test is over.
        .then(() => (this.#unconfirmed -= reports.filter(isChange).length));
    await this.#confirmed;
  }

  /** Creates a worker channel that holds calls until their reports are confirmed. Later messages queue behind them. */
  createChannel(): MessageChannel {
    const channel = new MessageChannel();
    const post = channel.port1.postMessage.bind(channel.port1) as (...given: unknown[]) => void;
    let last: Promise<void> | null = null;
    channel.port1.postMessage = (...given: unknown[]) => {
      if (last === null && !(this.#unconfirmed > 0 && hasCalls(given[0]))) {
        post(...given);
        return;
      }
      const own: Promise<void> = Promise.all([last, this.flush()]).then(() => {
        if (last === own) last = null;
        post(...given);
      });
      last = own;
    };
    return channel;
  }
}

function isChange(report: Report): boolean {
  return report.type === 'call' && report.call.f !== 'read';
}

/**
 * Whether a message to the worker carries calls. Other messages must not be delayed, because a data channel can be
 * transferred only in the task that created it.
 */
function hasCalls(message: unknown): boolean {
  return message instanceof Uint8Array || (Object(message) as { type?: unknown }).type === 'lock';
}
