import type { MemberId } from '../../core/common/ids.ts';
import type { PingMessage } from '../../core/message.ts';
import type { Clock } from '../../shared/base/clock.ts';

/** A node with a full disk repeats its report this often. */
const REPORT_MS = 1000;
/** A report expires after this long, so that a closed tab cannot keep blocking writes. */
const VALID_MS = 3 * REPORT_MS;

export interface FullDisksDeps {
  readonly clock: Clock;
  /** Pings all linked members now. */
  pingAll(): void;
  onChange(): void;
}

/**
 * Tracks which nodes have a full disk, which they report in pings and pongs. Every node must store every entry, so one
 * full disk makes all nodes reject writes that add data (docs/decisions/storage.md).
 */
export class FullDisks {
  /** The members that have reported a full disk, each with the function that cancels the report's expiry. */
  readonly #others = new Map<MemberId, () => void>();
  /** Cancels the next report. Null: this node has space. */
  #reporting: (() => void) | null = null;

  constructor(private readonly deps: FullDisksDeps) {}

  get isAnyFull(): boolean {
    return this.#reporting !== null || this.#others.size > 0;
  }

  get others(): MemberId[] {
    return [...this.#others.keys()];
  }

  setOwn(isFull: boolean): void {
    if (isFull === (this.#reporting !== null)) return;
    this.#reporting?.();
    this.#reporting = null;
    if (isFull) this.#report();
    else this.deps.pingAll();
    this.deps.onChange();
  }

  /** Sets `isDiskFull` on an outgoing ping or pong if this node's disk is full. */
  marked(message: PingMessage): PingMessage {
    return this.#reporting === null ? message : { ...message, isDiskFull: true };
  }

  receive(report: Pick<PingMessage, 'from' | 'isDiskFull'>): void {
    const { from } = report;
    const isDiskFull = report.isDiskFull === true;
    const wasFull = this.#others.has(from);
    this.#others.get(from)?.();
    const expire = (): void => this.receive({ from });
    if (isDiskFull) this.#others.set(from, this.deps.clock.after(VALID_MS, expire));
    else this.#others.delete(from);
    if (isDiskFull !== wasFull) this.deps.onChange();
  }

  close(): void {
    this.#reporting?.();
    for (const cancel of this.#others.values()) cancel();
  }

  #report(): void {
    this.#reporting = this.deps.clock.after(REPORT_MS, () => this.#report());
    this.deps.pingAll();
  }
}
