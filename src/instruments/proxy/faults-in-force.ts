/** A nemesis's active faults. Each is undone exactly once, either individually or with all the others. */
export class FaultsInForce {
  readonly #undos = new Set<{ readonly undo: () => unknown }>();

  /** Registers a fault's `undo` callback. Returns a function that ends only this fault. */
  add(undo: () => unknown): () => void {
    const fault = { undo };
    this.#undos.add(fault);
    return () => {
      if (this.#undos.delete(fault)) undo();
    };
  }

  /** Ends all faults synchronously, oldest first. */
  endAll(): void {
    for (const fault of [...this.#undos]) if (this.#undos.delete(fault)) fault.undo();
  }

  /** Ends the faults sequentially, newest first. If one throws, the remaining faults stay active. */
  async repair(): Promise<void> {
    for (let last = [...this.#undos].pop(); last !== undefined; last = [...this.#undos].pop()) {
      this.#undos.delete(last);
      await last.undo();
    }
  }
}
