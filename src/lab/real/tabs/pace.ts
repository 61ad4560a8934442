/** The time between two rounds of questions while something happens. */
const QUICK_MS = 150;
/** A round at rest stands for so many quick ones. */
export const ROUNDS_AT_REST = 5;
/** The rounds stay quick for this long after news, because more usually follows. */
const LINGER_MS = 2000;

export interface PaceDeps {
  /** `rounds`: how many quick rounds this one stands for. */
  ask(rounds: number): void;
  /** False: the rounds stay quick even without news. */
  mayRest(): boolean;
}

/** Decides when a page asks the nodes: often while something happens, and seldom while the cluster is idle. */
export class Pace {
  #state: 'off' | 'quick' | 'resting' = 'off';
  #timer: ReturnType<typeof setTimeout> | undefined;
  #newsAt = 0;

  constructor(private readonly deps: PaceDeps) {}

  get state(): 'off' | 'quick' | 'resting' {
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

  /** Something has happened. A resting page asks at once. */
  wake(): void {
    this.#newsAt = performance.now();
    if (this.#state === 'resting') this.#round();
  }

  #round(): void {
    const rounds = this.#state === 'resting' ? ROUNDS_AT_REST : 1;
    const rests = performance.now() - this.#newsAt >= LINGER_MS && this.deps.mayRest();
    this.#state = rests ? 'resting' : 'quick';
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#round(), rests ? ROUNDS_AT_REST * QUICK_MS : QUICK_MS);
    this.deps.ask(rounds);
  }
}
