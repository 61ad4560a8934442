import { seamOf } from './context.ts';
import { logIfUnseen } from './unseen-errors.ts';

/** The state of a field's draft: the text that the user typed, which is shown instead of the stored text. */
export type DraftState =
  /** There is no draft, so the field shows the stored text. `error` is set if the last draft could not be saved. */
  | { readonly kind: 'none'; readonly error: Error | null }
  /**
   * The draft is being saved, or has been saved. A saved draft remains visible while the user is editing, because a
   * schema transform such as `trim()` may have changed the stored text.
   */
  | { readonly kind: 'saving' | 'saved'; readonly text: string; readonly error: null }
  /**
   * The draft was not saved. If a schema or the app `rejected` it, it remains visible for the user to correct. If the
   * write `failed`, the draft remains only until the current IME composition ends.
   */
  | { readonly kind: 'rejected' | 'failed'; readonly text: string; readonly error: Error };

/** Stores a field's text, and resolves once that is done. */
export type SaveText = (text: string) => PromiseLike<unknown>;

/** Saves a draft. Resolves with the stored text after any schema transform, or null if that text is unknown. */
export type SaveDraft = (text: string) => Promise<string | null>;

/** The text typed into one field. Only one write is in flight at a time. When it ends, the latest text is saved. */
export class FieldDraft {
  readonly #listeners = new Set<() => void>();
  #state: DraftState = { kind: 'none', error: null };
  #newest: { readonly text: string; readonly save: SaveDraft } | null = null;
  /**
   * The saved draft as it was stored, after any schema transform. If null, `onStored` assumes that it is the next
   * stored text that it sees.
   */
  #savedAs: string | null = null;
  /** True from the user's last input until the field loses focus, or `onStored` finds that the draft is obsolete. */
  #isEditing = false;
  /**
   * True during an IME composition. The draft is kept meanwhile, because replacing the text would interrupt the IME.
   */
  #isComposing = false;

  constructor(private readonly client: object) {}

  readonly read = (): DraftState => this.#state;

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => {
      this.#listeners.delete(listener);
      if (this.#listeners.size > 0) return;
      // End editing on unmount, because a removed element may receive neither `compositionend` nor `blur`.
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

  /**
   * Called after a render with the stored `text`. Drops a saved draft if it equals the stored text, or if another write
   * has replaced it.
   */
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

/**
 * Whether a schema or the app rejected the text itself, as opposed to a failure such as a timeout. The app's own errors
 * are recognized by their missing `outcome`.
 */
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
