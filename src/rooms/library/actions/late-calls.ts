/**
 * Detects actions that use `tx` after they have returned, with one task's wait for several runs. On a busy page, a wait
 * per run would allow only one action per animation frame (docs/decisions/actions.md).
 */
export class LateCalls {
  /** The actions that have made a late call. From then on, each of their runs waits for its own task. */
  readonly #suspects = new Set<string>();
  readonly #deferred: { readonly action: string; readonly hasLateCall: () => Promise<boolean> }[] = [];

  /** Postpones a run's check until `findAny`. Returns false if the run must do the check itself. */
  defer(action: string, hasLateCall: () => Promise<boolean>): boolean {
    if (this.#suspects.has(action)) return false;
    this.#deferred.push({ action, hasLateCall });
    return true;
  }

  /** Runs the deferred checks. If it returns true, one of those runs may be half of an action, so discard them all. */
  async findAny(): Promise<boolean> {
    const countBefore = this.#suspects.size;
    await Promise.all(
      this.#deferred.splice(0).map(async ({ action, hasLateCall }) => {
        if (await hasLateCall()) this.#suspects.add(action);
      }),
    );
    return this.#suspects.size > countBefore;
  }
}
