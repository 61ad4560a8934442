import { messageOf } from '../../core/common/error-text.ts';
import type { ItemView } from '../../library/addon.ts';
import type { Target } from '../room/target.ts';

/** Checks stored values against this tab's codec and schemas. */
export class ValueChecker {
  /** A write creates a new item, so a result stays valid until a hot reload replaces the schemas. */
  #problems = new WeakMap<ItemView, string | null>();

  constructor(
    private readonly target: Target,
    private readonly onChange: () => void,
  ) {
    target.data.schemaListeners.add(this.#onSchemas);
  }

  /** Returns why the app cannot read the item, or null if it can. */
  problemOf(item: ItemView): string | null {
    if (!this.#problems.has(item)) this.#problems.set(item, this.#check(item));
    return this.#problems.get(item) ?? null;
  }

  close(): void {
    this.target.data.schemaListeners.delete(this.#onSchemas);
  }

  #check({ key, value }: ItemView): string | null {
    try {
      this.target.data.decode(key, value);
      return null;
    } catch (error) {
      return messageOf((error as Error).cause ?? error);
    }
  }

  readonly #onSchemas = (): void => {
    this.#problems = new WeakMap();
    this.onChange();
  };
}
