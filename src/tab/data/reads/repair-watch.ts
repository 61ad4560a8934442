import type { WatchMessage } from '../../../node/contract/contract.ts';
import type { StoredValue } from './edit-guard.ts';
import type { ReadableData } from './readable-data.ts';

/** Watches the key of the last refused edit, so that the refusal ends when any tab repairs or deletes that key. */
export function watchForRepairs<V>(data: Pick<ReadableData<V>, 'edits' | 'open'>): void {
  const { edits } = data;
  let watched: { readonly key: string; readonly stop: AbortController } | null = null;
  edits.listeners.add(() => {
    const key = edits.refused?.key;
    if (key === watched?.key) return;
    watched?.stop.abort();
    watched = key === undefined ? null : { key, stop: new AbortController() };
    if (watched !== null) void follow(watched.key, watched.stop.signal);
  });

  async function follow(key: string, signal: AbortSignal): Promise<void> {
    try {
      for await (const stored of data.open({ key }, lastStateIn, signal)) edits.noteCurrent(key, stored);
    } catch {
      // The room has stopped, which the status reports instead.
    }
  }
}

/** Yields the watched key's newest state, which is undefined if it is missing. Yields nothing if it is unchanged. */
function* lastStateIn(message: WatchMessage): Generator<StoredValue | undefined, void> {
  if (message.type === 'state') yield message.items[0];
  else
    for (const { key, value, revision } of message.changes.slice(-1))
      yield value === null ? undefined : { key, value, revision };
}
