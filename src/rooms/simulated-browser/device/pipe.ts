import type { Uplink } from './uplink.ts';
import type { VirtualTime } from '../../../sim/threads/virtual-time.ts';

export interface PipeRoute {
  /** Returns the arrival time of data that is sent now. */
  arrivalAt(): number;
  /** Runs a task at the receiving end. */
  run(task: () => void): void;
  /** Whether the route currently carries data. If omitted, it always does. */
  isUp?(): boolean;
  /** The sending device's uplink. If omitted or null, no bandwidth limit applies. */
  uplink?(): Uplink | null;
  /** The receiving device's downlink, with the same meaning. */
  downlink?(): Uplink | null;
}

/** One direction of a connection. It keeps the order, and holds data while its route is down. */
export class Pipe {
  /** The bytes that have not left the sending device, because its uplink is busy. */
  bufferedBytes = 0;
  readonly #tasks: (() => void)[] = [];
  /** The sizes of the messages that wait for the route. */
  readonly #held: number[] = [];
  /** How many messages wait for the receiving device's downlink. */
  #downloading = 0;
  #arrivesAt = 0;

  constructor(
    private readonly time: VirtualTime,
    private readonly route: PipeRoute,
  ) {}

  /** The time at which the last message in flight arrives. */
  get emptyAt(): number {
    return this.#arrivesAt;
  }

  send(task: () => void, bytes = 0): void {
    this.#tasks.push(task);
    this.#held.push(bytes);
    this.flush();
  }

  flush(): void {
    if (this.#held.length === 0 || this.route.isUp?.() === false) return;
    const uplink = this.route.uplink?.() ?? null;
    for (const bytes of this.#held.splice(0)) {
      if (uplink === null || (uplink.limit === null && this.bufferedBytes === 0)) {
        this.#download(bytes);
        continue;
      }
      this.bufferedBytes += bytes;
      uplink.send(this, bytes, () => {
        this.bufferedBytes -= bytes;
        this.#download(bytes);
      });
    }
  }

  #download(bytes: number): void {
    const downlink = this.route.downlink?.() ?? null;
    if (downlink === null || (downlink.limit === null && this.#downloading === 0)) {
      this.#propagate();
      return;
    }
    this.#downloading += 1;
    downlink.send(this, bytes, () => {
      this.#downloading -= 1;
      this.#propagate();
    });
  }

  #propagate(): void {
    this.#arrivesAt = Math.max(this.#arrivesAt, this.route.arrivalAt());
    this.time.scheduler.at(this.#arrivesAt, this.#arrive);
  }

  /** Delivers the oldest message, not a specific one, because a sleeping receiver may run its tasks out of order. */
  readonly #arrive = (): void => this.route.run(() => this.#tasks.shift()?.());
}
