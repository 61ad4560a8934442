/** Runs steps at once while it is open, and keeps them in order while it is held. */
export class Gate {
  #waiting: (() => void)[] | null = null;
  #isClosed = false;

  /** `onStep` is called before each step runs. */
  constructor(private readonly onStep?: () => void) {}

  get isHeld(): boolean {
    return this.#waiting !== null;
  }

  get waiting(): number {
    return this.#waiting?.length ?? 0;
  }

  run(step: () => void): void {
    if (this.#isClosed) return;
    if (this.#waiting !== null) {
      this.#waiting.push(step);
      return;
    }
    this.onStep?.();
    step();
  }

  /** Resolves when a step would run. */
  pass(): Promise<void> {
    return new Promise((resolve) => this.run(resolve));
  }

  setHeld(isHeld: boolean): void {
    const waiting = this.#waiting ?? [];
    this.#waiting = isHeld ? waiting : null;
    if (!isHeld) for (const step of waiting) this.run(step);
  }

  /** Drops the waiting steps, and all later ones. */
  close(): void {
    this.#isClosed = true;
    this.#waiting = null;
  }
}
