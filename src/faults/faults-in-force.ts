/** The faults that a nemesis has in force. Each one ends exactly once: by itself, or together with all others. */
export class FaultsInForce {
  readonly #undos = new Set<{ readonly undo: () => unknown }>();

  /** Returns the function that ends this fault alone. */
  add(undo: () => unknown): () => void {
    const fault = { undo };
    this.#undos.add(fault);
    return () => {
      if (this.#undos.delete(fault)) undo();
    };
  }

  /** Ends all faults within this task, the first one first. */
  endAll(): void {
    for (const fault of [...this.#undos]) if (this.#undos.delete(fault)) fault.undo();
  }

  /** Ends the faults one after the other, the last one first. After an error, the remaining ones stay in force. */
  async repair(): Promise<void> {
    for (let last = [...this.#undos].pop(); last !== undefined; last = [...this.#undos].pop()) {
      this.#undos.delete(last);
      await last.undo();
    }
  }
}
