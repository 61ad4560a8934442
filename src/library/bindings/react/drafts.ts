import { seamOf } from './context.ts';
import { logIfUnseen } from './unseen-errors.ts';

/** What a field shows in place of its stored text. */
export type DraftState =
  /** The field shows the stored text. `error` says why the room did not store the last draft. */
  | { readonly kind: 'none'; readonly error: Error | null }
  /** A `saved` draft stays while the user edits, because a transform such as `trim()` may have stored another text. */
  | { readonly kind: 'saving' | 'saved'; readonly text: string; readonly error: null }
  /** `rejected` by a schema or the app: the draft stays, for the user to correct. `failed`: it stays only during a composition. */
  | { readonly kind: 'rejected' | 'failed'; readonly text: string; readonly error: Error };

/** Stores a field's text, and resolves once that is done. */
export type SaveText = (text: string) => PromiseLike<unknown>;

/** Resolves with the text that was really stored. Null: that is not known. */
export type SaveDraft = (text: string) => Promise<string | null>;

/** The text typed into one field. Only one write is in flight at a time. When it ends, the latest text is saved. */
export class FieldDraft {
  readonly #listeners = new Set<() => void>();
  #state: DraftState = { kind: 'none', error: null };
  #newest: { readonly text: string; readonly save: SaveDraft } | null = null;
  /** The stored form of a saved draft. If null, it is taken from the next stored text. */
  #savedAs: string | null = null;
  /** Since the last change, the field has neither lost the focus nor been overwritten by another write. */
  #isEditing = false;
  /** An input method is composing a word. Changing the field's text would interrupt it. */
  #isComposing = false;

  constructor(private readonly client: object) {}

  readonly read = (): DraftState => this.#state;

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => {
      this.#listeners.delete(listener);
      if (this.#listeners.size > 0) return;
      // A browser may send neither `compositionend` nor `blur` to an element that is removed.
      this.#isComposing = false;
      this.endEditing();
    };
  };

  /** Whether an IME composition has produced text that no `change` event has reported yet. */
  isNews(text: string): boolean {
    return this.#isComposing && text !== this.#newest?.text;
  }

  type(text: string, save: SaveDraft, isComposing: boolean): void {
    const wasSaving = this.#state.kind === 'saving';
    this.#isEditing = true;
    this.#isComposing = isComposing;
    this.#newest = { text, save };
    this.#publish({ kind: 'saving', text, error: null });
    if (!wasSaving) void this.#saveAll();
  }

  endComposing(): void {
    this.#isComposing = false;
    this.#publish(this.#state);
  }

  readonly endEditing = (): void => {
    this.#isEditing = false;
    this.#publish(this.#state);
  };

  /** A component has rendered `state` together with this stored text. */
  onStored(state: DraftState, text: string): void {
    if (state !== this.#state || state.kind !== 'saved') return;
    this.#savedAs ??= text;
    if (text === state.text || text !== this.#savedAs) this.endEditing();
  }

  async #saveAll(): Promise<void> {
    let endSeries: (() => void) | undefined;
    let result = this.#state;
    for (let tried = null; this.#newest !== null && tried !== this.#newest;) {
      tried = this.#newest;
      const { text, save } = tried;
      try {
        endSeries ??= seamOf(this.client).openWrites?.beginSeries();
        this.#savedAs = await save(text);
        result = { kind: 'saved', text, error: null };
      } catch (error) {
        result = { kind: isRejection(error) ? 'rejected' : 'failed', text, error: error as Error };
      }
    }
    endSeries?.();
    if (result.error !== null) logIfUnseen('a field was not saved.', result.error, this.#listeners.size > 0);
    this.#publish(result);
  }

  #publish(state: DraftState): void {
    this.#state = this.#shown(state);
    for (const listener of this.#listeners) listener();
  }

  /** Drops a draft that the user no longer needs. */
  #shown(state: DraftState): DraftState {
    if (this.#isComposing) return state;
    if (state.kind === 'failed') return { kind: 'none', error: state.error };
    const isOver =
      (state.kind === 'saved' && !this.#isEditing) ||
      (state.kind === 'rejected' && this.#listeners.size === 0);
    return isOver ? { kind: 'none', error: null } : state;
  }
}

/** Whether a schema or the app has rejected the text itself. Other errors of the library are failures of the room. */
function isRejection(error: unknown): boolean {
  const { code, outcome } = Object(error) as Partial<Record<string, unknown>>;
  return outcome === undefined || code === 'invalid';
}

/** The drafts of each cluster or guest. They outlive their components, which may unmount in the middle of a word. */
const drafts = new WeakMap<object, Map<string, FieldDraft>>();

export function draftOf(client: object, key: string, path: string | undefined): FieldDraft {
  const id = JSON.stringify([key, path]);
  const byId = drafts.get(client) ?? new Map<string, FieldDraft>();
  const draft = byId.get(id) ?? new FieldDraft(client);
  drafts.set(client, byId.set(id, draft));
  return draft;
}
