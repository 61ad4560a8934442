import { messageOf } from '../../../core/common/error-text.ts';
import type { ParseLoss } from '../../library/inspect.ts';
import type { ItemView } from '../../library/addon.ts';
import type { Target } from '../room/target.ts';

/** Why the app cannot read a value (`invalid`), or cannot edit it because its schema drops or replaces a part. */
export interface ValueProblem {
  readonly kind: 'invalid' | ParseLoss['kind'];
  /** The error's message, or the property's path. */
  readonly detail: string;
}

/** Checks stored values against this tab's codec and schemas. */
export class ValueChecker {
  /** A write creates a new item, so a result stays valid until a hot reload replaces the schemas. */
  #problems = new WeakMap<ItemView, ValueProblem | null>();

  constructor(
    private readonly target: Target,
    private readonly onChange: () => void,
  ) {
    target.data.schemaListeners.add(this.#onSchemas);
  }

  problemOf(item: ItemView): ValueProblem | null {
    if (!this.#problems.has(item)) this.#problems.set(item, this.#check(item));
    return this.#problems.get(item) ?? null;
  }

  close(): void {
    this.target.data.schemaListeners.delete(this.#onSchemas);
  }

  #check({ key, value }: ItemView): ValueProblem | null {
    const { data } = this.target;
    try {
      const read = data.edits.partialRead(key, value, data.decode(key, value));
      return read && { kind: read.loss.kind, detail: read.loss.path };
    } catch (error) {
      return { kind: 'invalid', detail: messageOf((error as Error).cause ?? error) };
    }
  }

  readonly #onSchemas = (): void => {
    this.#problems = new WeakMap();
    this.onChange();
  };
}
