/** The names of the keys or locks that each session owns. */
export class OwnerIndex {
  /** For each owner, a reference count by name. A session may request the same lock several times. */
  readonly #names = new Map<number, Map<string, number>>();

  add(owner: number, name: string): void {
    const names = this.#names.get(owner);
    if (names === undefined) this.#names.set(owner, new Map([[name, 1]]));
    else names.set(name, (names.get(name) ?? 0) + 1);
  }

  remove(owner: number, name: string): void {
    const names = this.#names.get(owner);
    const count = names?.get(name);
    if (names === undefined || count === undefined) return;
    if (count > 1) names.set(name, count - 1);
    else names.delete(name);
    if (names.size === 0) this.#names.delete(owner);
  }

  has(owner: number): boolean {
    return this.#names.has(owner);
  }

  owners(): IterableIterator<number> {
    return this.#names.keys();
  }

  /**
   * The names that these sessions own. They are sorted so that all nodes process them in the same order: insertion
   * order differs on a node that was restored from a snapshot.
   */
  namesOf(owners: readonly number[]): string[] {
    const names = new Set<string>();
    for (const owner of owners) for (const name of this.#names.get(owner)?.keys() ?? []) names.add(name);
    return [...names].sort();
  }

  clear(): void {
    this.#names.clear();
  }
}
