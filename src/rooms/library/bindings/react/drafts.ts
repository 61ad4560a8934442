import type { CommonSeam } from '../../binding.ts';
import { seamOf } from './context.ts';
import { logIfUnseen } from './unseen-errors.ts';

/** The state of a field's draft: the text that the user typed, which is shown instead of the stored text. */
export type DraftState =
  /** There is no draft, so the field shows the stored text. `error` is set if closing the room lost a draft. */
  | { readonly kind: 'none'; readonly error: Error | null }
  /**
   * The draft is being saved, or has been saved. A saved draft remains visible while the user is editing, because a
   * schema transform such as `trim()` may have changed the stored text.
   */
  | { readonly kind: 'saving' | 'saved'; readonly text: string; readonly error: null }
  /**
   * The last write failed. While `retrying`, the draft is written again. If it was `rejected`, a retry would not help,
   * so it remains visible for the user to correct or copy.
   */
  | { readonly kind: 'retrying' | 'rejected'; readonly text: string; readonly error: Error };

/** The time between the starts of two writes of the same text doubles between these bounds. */
const MIN_RETRY_MS = 1000;
const MAX_RETRY_MS = 30_000;

/** The codes of the errors that repeating the same write cannot fix. */
const FINAL_CODES: readonly unknown[] = ['invalid', 'forbidden', 'outdated', 'closed'];

/** Stores a field's text, and resolves once that is done. */
export type SaveText = (text: string) => PromiseLike<unknown>;

/** Saves a draft. Resolves with the stored text after any schema transform, or null if that text is unknown. */
export type SaveDraft = (text: string) => Promise<string | null>;

interface TypedText {
  readonly text: string;
  readonly save: SaveDraft;
}

/**
 * The text typed into one field. Only one write is in flight at a time. When it ends, the latest text is saved. A draft
 * stays until it is saved or the room is closed.
 */
export class FieldDraft {
  readonly #listeners = new Set<() => void>();
  #state: DraftState = { kind: 'none', error: null };
  #newest: TypedText | null = null;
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
  /** Ends the wait before a retry. */
  #wake: (() => void) | null = null;
  #isErased = false;

  constructor(private readonly client: object) {
    seamOf(client).addEraser?.(this);
  }

  /** Called at a sign-out. The room closes only after its handover, which can take long. */
  erase(): void {
    this.#isErased = true;
    this.#onStatus();
  }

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
    const wasSaving = isPending(this.#state);
    (this.client as Partial<EventTarget>).addEventListener?.('change', this.#onStatus);
    this.#isEditing = true;
    this.#isComposing = isComposing;
    this.#newest = { text, save };
    this.#publish({ kind: 'saving', text, error: null });
    if (wasSaving) this.#wake?.();
    else void this.#saveAll();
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

  readonly #onStatus = (): void => {
    if (!this.#isClosed) return;
    this.#publish(this.#state);
    this.#wake?.();
  };

  get #isClosed(): boolean {
    return this.#isErased || seamOf(this.client).failure?.()?.code === 'closed';
  }

  async #saveAll(): Promise<void> {
    const { clock = PAGE_CLOCK, openWrites } = seamOf(this.client);
    let endSeries: (() => void) | undefined;
    let result = this.#state;
    let retryMs = MIN_RETRY_MS;
    for (let settled = null; this.#newest !== null && settled !== this.#newest;) {
      const tried: TypedText = this.#newest;
      const { text, save } = tried;
      const retryAt = clock.now() + retryMs;
      try {
        endSeries ??= openWrites?.beginSeries();
        this.#savedAs = await save(text);
        result = { kind: 'saved', text, error: null };
      } catch (error) {
        result = { kind: isFinal(error) ? 'rejected' : 'retrying', text, error: error as Error };
      }
      if (result.kind !== 'retrying') {
        settled = tried;
      } else if (tried === this.#newest) {
        retryMs = Math.min(2 * retryMs, MAX_RETRY_MS);
        await this.#waitToRetry(result, clock, retryAt);
      }
    }
    endSeries?.();
    if (result.error !== null) logIfUnseen('a field was not saved.', result.error, this.#listeners.size > 0);
    this.#publish(result);
  }

  /** Shows the failure, and resolves at `retryAt` or when the user types. */
  async #waitToRetry(state: DraftState, clock: RetryClock, retryAt: number): Promise<void> {
    let cancel: (() => void) | undefined;
    await new Promise<void>((wake) => {
      this.#wake = wake;
      cancel = clock.after(Math.max(0, retryAt - clock.now()), wake);
      this.#publish(state);
    });
    cancel?.();
  }

  /**
   * Drops a saved draft once the user has stopped editing. Drops any draft if the room is closed, so that the next user
   * cannot read it after a sign-out.
   */
  #publish(state: DraftState): void {
    const isOver = state.kind === 'saved' && !this.#isEditing && !this.#isComposing;
    this.#state = isOver || this.#isClosed ? { kind: 'none', error: state.error } : state;
    for (const listener of this.#listeners) listener();
  }
}

export function isPending({ kind }: DraftState): boolean {
  return kind === 'saving' || kind === 'retrying';
}

/** Whether a retry would fail in the same way. The app's own errors are recognized by their missing `outcome`. */
function isFinal(error: unknown): boolean {
  const { code, outcome } = Object(error) as Partial<Record<string, unknown>>;
  return outcome === undefined || FINAL_CODES.includes(code);
}

type RetryClock = Pick<CommonSeam['clock'], 'now' | 'after'>;

/** The clock for a client that is a mock from an app's test. */
const PAGE_CLOCK: RetryClock = {
  now: () => performance.now(),
  after(ms, callback) {
    const timer = setTimeout(callback, ms);
    return () => clearTimeout(timer);
  },
};

/** The drafts of each cluster or guest. They outlive their components, which may unmount in the middle of a word. */
const drafts = new WeakMap<object, Map<string, FieldDraft>>();

export function draftOf(client: object, key: string, path: string | undefined): FieldDraft {
  const id = JSON.stringify([key, path]);
  const byId = drafts.get(client) ?? new Map<string, FieldDraft>();
  const draft = byId.get(id) ?? new FieldDraft(client);
  drafts.set(client, byId.set(id, draft));
  return draft;
}
