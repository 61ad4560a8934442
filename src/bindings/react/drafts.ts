/** What a field shows in place of its stored text. */
export interface DraftState {
  /** Null: the field shows the stored text again. */
  readonly text: string | null;
  /** The text is not stored yet. */
  readonly pending: boolean;
  /** Why the last write has failed. */
  readonly error: Error | null;
}

/** Stores a field's text, and resolves once that is done. */
export type SaveText = (text: string) => PromiseLike<unknown>;

const NO_DRAFT: DraftState = { text: null, pending: false, error: null };

/** The typed text of one key. One write is in flight at a time, and only the newest text waits for it. */
export class FieldDraft {
  readonly #listeners = new Set<() => void>();
  #draft = NO_DRAFT;
  #waiting: (() => PromiseLike<unknown>) | null = null;
  /** Resolves once all writes have ended. */
  saved: Promise<void> = Promise.resolve();
  /** An input method is composing a word. Another text in the field would break that off. */
  #isComposing = false;

  readonly read = (): DraftState => this.#draft;

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => {
      this.#listeners.delete(listener);
      // A browser may send no `compositionend` to an element that is removed.
      if (this.#listeners.size === 0) this.endComposing();
    };
  };

  /** A composition has ended with a text that no change has reported yet. */
  isNews(text: string): boolean {
    return this.#isComposing && text !== this.#draft.text;
  }

  type(text: string, save: SaveText, isComposing: boolean): void {
    this.#isComposing = isComposing;
    const wasPending = this.#draft.pending;
    this.#waiting = () => save(text);
    this.#publish({ text, pending: true, error: null });
    if (!wasPending) this.saved = this.#saveAll();
  }

  endComposing(): void {
    this.#isComposing = false;
    const { pending, text } = this.#draft;
    if (!pending && text !== null) this.#publish({ ...this.#draft, text: null });
  }

  async #saveAll(): Promise<void> {
    let error: Error | null = null;
    for (let save = this.#waiting; save !== null; save = this.#waiting) {
      this.#waiting = null;
      try {
        await save();
        error = null;
      } catch (thrown) {
        error = thrown as Error;
      }
    }
    // eslint-disable-next-line no-console -- no component is left to show the error
    if (error !== null && this.#listeners.size === 0) console.error('tabraft: a field was not saved.', error);
    this.#publish({ text: this.#isComposing ? this.#draft.text : null, pending: false, error });
  }

  #publish(draft: DraftState): void {
    this.#draft = draft;
    for (const listener of this.#listeners) listener();
  }
}

/** The drafts of each cluster or guest, by key. They outlive their components, which may unmount in the middle of a word. */
const drafts = new WeakMap<object, Map<string, FieldDraft>>();

export function draftOf(client: object, key: string): FieldDraft {
  const byKey = drafts.get(client) ?? new Map<string, FieldDraft>();
  const draft = byKey.get(key) ?? new FieldDraft();
  drafts.set(client, byKey.set(key, draft));
  return draft;
}

/** Resolves once the writes of all fields have ended. */
export async function untilSaved(client: object): Promise<void> {
  await Promise.all(Array.from(drafts.get(client)?.values() ?? [], ({ saved }) => saved));
}
