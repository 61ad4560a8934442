import { useCallback, useSyncExternalStore } from 'react';
import { isGuest, useClient, type Client } from './context.ts';
import { draftOf, type SaveText } from './drafts.ts';
import { useLatest } from './latest.ts';
import { usePredictedKey } from './views.ts';

/** The part of a `change` event of an `input`, a `textarea` or a `select` that a field reads. */
export interface FieldEvent {
  readonly target: { readonly value: string } & Partial<Pick<EventTarget, 'addEventListener'>>;
  readonly nativeEvent?: object;
}

export interface FieldState {
  /** The typed text until its writes have ended, and then the stored one. Empty: the key has no text. */
  readonly value: string;
  /** Takes the element's event, or the new text. */
  readonly onChange: (change: FieldEvent | string) => void;
  /** The text is not stored yet. */
  readonly pending: boolean;
  /** Why the last write has failed, or the view of the key. */
  readonly error: Error | null;
  /** False: the key may have a text that this tab does not know yet. */
  readonly loaded: boolean;
}

/** As long as an action may take, so that typed text outlasts an election. */
const SAVE_TIMEOUT_MS = 30_000;

/** Binds a text field to a key. `save` replaces `put`, and must return the promise of its write. The last writer wins. */
export function useField(key: string, save?: SaveText): FieldState {
  if (save !== undefined && typeof save !== 'function')
    throw new TypeError('useField: expected a function that saves the text');
  const client = useClient<string>();
  const stored = usePredictedKey(key);
  const draft = draftOf(client, key);
  const { text, pending, error } = useSyncExternalStore(draft.subscribe, draft.read, draft.read);
  const latestSave = useLatest(save);
  const onChange = useCallback(
    (change: FieldEvent | string): void => {
      const type = (typed: string, isComposing = false): void =>
        draft.type(typed, latestSave.current ?? ((newest) => put(client, key, newest)), isComposing);
      if (typeof change === 'string') {
        type(change);
        return;
      }
      const { target, nativeEvent } = change;
      const isComposing = (nativeEvent as Partial<InputEvent> | undefined)?.isComposing === true;
      // Some browsers report the composed word only after this event.
      const onComposed = (): void => (draft.isNews(target.value) ? type(target.value) : draft.endComposing());
      if (isComposing) target.addEventListener?.('compositionend', onComposed, { once: true });
      type(target.value, isComposing);
    },
    [client, key, draft],
  );
  return {
    value: text ?? (typeof stored.value === 'string' ? stored.value : ''),
    onChange,
    pending: pending || stored.pending,
    error: error ?? stored.error,
    loaded: stored.loaded,
  };
}

function put(client: Client<string>, key: string, text: string): Promise<unknown> {
  if (isGuest(client))
    throw new Error('A guest writes only through actions. Pass useField a function that runs one.');
  return client.put(key, text, { timeoutMs: SAVE_TIMEOUT_MS });
}
