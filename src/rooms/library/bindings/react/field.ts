import { useCallback, useEffect, useMemo, useSyncExternalStore } from 'react';
import { isGuest, seamOf, useClient, type Client } from './context.ts';
import { draftOf, isPending, type SaveDraft, type SaveText } from './drafts.ts';
import { useLatest } from './latest.ts';
import { textAt, withText } from './text-path.ts';
import { usePredictedKey } from './views.ts';

export interface FieldOptions<Path extends string = string> {
  /**
   * The property to edit, such as `title` or `address.city`. Absent: the key's whole value is the text.
   *
   * The field saves with `update`, and `createHooks` checks the path's type. It creates a missing object, so store the
   * object first if its schema requires other properties.
   */
  readonly path?: Path | undefined;
  /**
   * A function that saves the text instead of the default write. It must return the promise of its write. After a
   * failure, it may be called again with the same text.
   */
  readonly save?: SaveText | undefined;
}

/** The part of a `change` event of an `input`, a `textarea` or a `select` that a field reads. */
export interface FieldEvent {
  readonly target: { readonly value: string } & Partial<Pick<EventTarget, 'addEventListener'>>;
  readonly nativeEvent?: object;
}

export interface FieldState {
  /** The user's draft if there is one, or else the stored text. An empty string if neither exists. */
  readonly value: string;
  /** Takes the element's event, or the new text. */
  readonly onChange: (change: FieldEvent | string) => void;
  /** True while the text is being saved, including retries. */
  readonly pending: boolean;
  /** The error from saving the text, or from reading the stored value as a string. Null if there is none. */
  readonly error: Error | null;
  /** False until this tab has loaded the key. */
  readonly loaded: boolean;
}

/** Matches the default action timeout, so that typed text survives an election. */
const SAVE_TIMEOUT_MS = 30_000;

/**
 * Binds a text field to a key, or to a property of its value. Passing a function is short for `{ save }`. The last
 * writer wins.
 *
 * - The draft is preserved during IME composition. A missing or null value appears as empty text. Any other value that
 *   is not a string sets `error`, and the field ignores changes.
 * - The field sends one write at a time, followed by the newest text, even after it unmounts. If you pass events to
 *   `onChange`, transforms such as `trim()` become visible on blur.
 * - Unsaved text stays in the field, with `error` set. It is retried with backoff, and `pending` stays true. After your
 *   own error, `invalid`, `forbidden` or `outdated`, only the next change tries again.
 * - A reload or closing the room loses unsaved text. A provider that unmounts waits up to a minute for it. After an
 *   unmount or `close`, errors are logged to the console.
 */
export function useField(key: string, options: SaveText | FieldOptions = {}): FieldState {
  const { path, save } = parseOptions(options);
  const client = useClient<unknown>();
  const stored = usePredictedKey<unknown>(key);
  const found = useMemo(() => textAt(key, stored.value, path), [key, stored.value, path]);
  const storedText = typeof found === 'string' ? found : '';
  const typeError = typeof found === 'string' ? null : found;
  const draft = draftOf(client, key, path);
  const state = useSyncExternalStore(draft.subscribe, draft.read, draft.read);
  useEffect(() => {
    if (stored.loaded) draft.onStored(state, storedText);
  }, [draft, state, stored.loaded, storedText]);
  const latest = useLatest({ save, typeError, exists: stored.value !== undefined });
  const onChange = useCallback(
    (change: FieldEvent | string): void => {
      const { save: ownSave, typeError: refusal, exists } = latest.current;
      // Ignore input if the stored value is not a string, because saving would overwrite data that the user cannot see.
      if (refusal !== null) return;
      const saveDraft: SaveDraft = async (text) => {
        if (ownSave === undefined) return store(client, { key, path, exists }, text);
        await ownSave(text);
        return null;
      };
      if (typeof change === 'string') {
        draft.type(change, saveDraft, false);
        return;
      }
      const { target, nativeEvent } = change;
      const isComposing = (nativeEvent as Partial<InputEvent> | undefined)?.isComposing === true;
      // Also read the text on `compositionend`, because some browsers report the composed word only after that event.
      const onComposed = (): void =>
        draft.isNews(target.value) ? draft.type(target.value, saveDraft, false) : draft.endComposing();
      if (isComposing) target.addEventListener?.('compositionend', onComposed, { once: true });
      target.addEventListener?.('blur', draft.endEditing, { once: true });
      draft.type(target.value, saveDraft, isComposing);
    },
    [client, key, path, draft],
  );
  return {
    value: state.kind === 'none' ? storedText : state.text,
    onChange,
    pending: isPending(state) || stored.pending,
    error: typeError ?? state.error ?? stored.error,
    loaded: stored.loaded,
  };
}

function parseOptions(options: unknown): FieldOptions {
  if (typeof options === 'function') return { save: options as SaveText };
  if (typeof options !== 'object' || options === null)
    throw new TypeError('useField: expected a function that saves the text, or { path, save }');
  const { path, save, ...rest } = options as Record<string, unknown>;
  const [unknown] = Object.keys(rest);
  if (unknown !== undefined) throw new TypeError(`useField: expected path and save, received ${unknown}`);
  if (save !== undefined && typeof save !== 'function')
    throw new TypeError('useField: save: expected a function that saves the text');
  if (path !== undefined && (typeof path !== 'string' || path.split('.').includes('')))
    throw new TypeError('useField: path: expected property names separated by dots, such as "address.city"');
  return options;
}

interface Target {
  readonly key: string;
  readonly path: string | undefined;
  /** True if the key existed when the user typed. Used to avoid recreating an object that has since been deleted. */
  readonly exists: boolean;
}

/** Saves a field that has no `save` option. Resolves with the text after any schema transform. */
async function store(
  client: Client<unknown>,
  { key, path, exists }: Target,
  text: string,
): Promise<string | null> {
  if (isGuest(client)) {
    const error = new Error('A guest writes only through actions. Pass useField a function that runs one.');
    throw Object.assign(error, { code: 'forbidden', outcome: 'failed' });
  }
  const change = (value: unknown): unknown => {
    if (exists && value === undefined) throw new Error(`The key "${key}" was deleted.`);
    return withText(key, value, path, text);
  };
  const seam = seamOf(client);
  let written: unknown = text;
  if (path === undefined) await client.put(key, text, { timeoutMs: SAVE_TIMEOUT_MS });
  else written = (await client.update(key, change)).value;
  const parsed = textAt(key, seam.parse?.(key, written) ?? written, path);
  return typeof parsed === 'string' ? parsed : null;
}
