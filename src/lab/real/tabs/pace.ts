/** The polling interval while the cluster is active. */
const QUICK_MS = 150;
/** The idle polling interval, as a multiple of `QUICK_MS`. */
export const IDLE_ROUNDS = 5;
/** Polling stays fast for this long after activity, because more usually follows. */
const LINGER_MS = 2000;

export interface PaceDeps {
  /** Polls the nodes. `rounds` is the number of fast intervals that this poll covers. */
  ask(rounds: number): void;
  /** Return false to keep polling fast while the cluster is idle. */
  maySlowDown(): boolean;
}

/** Schedules polling: fast while the cluster is active, and slow while it is idle. */
export class Pace {
  #state: 'off' | 'quick' | 'idle' = 'off';
  #timer: ReturnType<typeof setTimeout> | undefined;
  #newsAt = 0;

  constructor(private readonly deps: PaceDeps) {}

  get state(): 'off' | 'quick' | 'idle' {
    return this.#state;
  }

  start(): void {
    this.#newsAt = performance.now();
    this.#round();
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#state = 'off';
  }

  /** Signals activity. If polling was slow, polls immediately. */
  wake(): void {
    this.#newsAt = performance.now();
    if (this.#state === 'idle') this.#round();
  }

  #round(): void {
    const rounds = this.#state === 'idle' ? IDLE_ROUNDS : 1;
    const isIdle = performance.now() - this.#newsAt >= LINGER_MS && this.deps.maySlowDown();
    this.#state = isIdle ? 'idle' : 'quick';
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#round(), isIdle ? IDLE_ROUNDS * QUICK_MS : QUICK_MS);
    this.deps.ask(rounds);
  }
}
