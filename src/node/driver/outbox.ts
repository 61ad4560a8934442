interface Held<M> {
  readonly message: M;
  readonly awaits: number;
}

/** Holds each message until the write that it depends on is durable. */
export class Outbox<M> {
  #held: Held<M>[] = [];
  #durableSequence = 0;
  #isPaused = false;

  constructor(private readonly deliver: (message: M) => void) {}

  /** Sends the message once the write with sequence number `awaits` is durable, or immediately if `awaits` is 0. */
  send(message: M, awaits: number): void {
    if (awaits > this.#durableSequence) this.#held.push({ message, awaits });
    else this.deliver(message);
  }

  onDurable(sequence: number): void {
    this.#durableSequence = sequence;
    if (!this.#isPaused) this.#release();
  }

  /**
   * Stops or resumes the release of held messages. Writes still complete during a pause, but must not trigger sends.
   */
  setPaused(isPaused: boolean): void {
    this.#isPaused = isPaused;
    if (!isPaused) this.#release();
  }

  clear(): void {
    this.#held = [];
  }

  #release(): void {
    const held = this.#held;
    this.#held = held.filter(({ awaits }) => awaits > this.#durableSequence);
    for (const { message, awaits } of held) if (awaits <= this.#durableSequence) this.deliver(message);
  }
}
