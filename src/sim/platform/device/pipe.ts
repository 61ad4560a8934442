import type { VirtualTime } from './virtual-time.ts';

export interface PipeRoute {
  /** When data that leaves now arrives. */
  arrivalAt(): number;
  /** Runs a task where the data arrives. */
  run(task: () => void): void;
  /** Absent: always. */
  isUp?(): boolean;
}

/** One direction of a connection. It keeps the order, and holds data while its route is down. */
export class Pipe {
  readonly #tasks: (() => void)[] = [];
  #held = 0;
  #arrivesAt = 0;

  constructor(
    private readonly time: VirtualTime,
    private readonly route: PipeRoute,
  ) {}

  /** The time at which the last message in flight arrives. */
  get emptyAt(): number {
    return this.#arrivesAt;
  }

  send(task: () => void): void {
    this.#tasks.push(task);
    this.#held += 1;
    this.flush();
  }

  flush(): void {
    if (this.#held === 0 || this.route.isUp?.() === false) return;
    for (; this.#held > 0; this.#held -= 1) {
      this.#arrivesAt = Math.max(this.#arrivesAt, this.route.arrivalAt());
      this.time.scheduler.at(this.#arrivesAt, this.#arrive);
    }
  }

  /** A receiver that sleeps may run its tasks in another order, so each task takes the oldest data. */
  readonly #arrive = (): void => this.route.run(() => this.#tasks.shift()?.());
}
