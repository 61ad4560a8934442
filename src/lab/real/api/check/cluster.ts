import { scriptOf } from '../../../../shared/base/script-keys.ts';
import type { Change, Shared } from '../../../../tab/index.ts';
import { scopeOfKey, scopeOfPrefix } from './entries.ts';
import type { CallRecorder } from './recorder.ts';

/** `tabraft.cluster`, which reports its writes to the recorder. */
export function watchedCluster(data: Shared, recorder: CallRecorder): Shared {
  const write = <R extends object>(changes: () => Change<unknown>[], run: () => Promise<R>): Promise<R> =>
    recorder.unrecorded(scopesOfAll(changes), run);
  return {
    get: data.get.bind(data),
    entries: data.entries.bind(data),
    watch: data.watch.bind(data),
    locks: data.locks,
    put: (key, value, options) =>
      write(
        () => [{ put: key, value }],
        () => data.put(key, value, options),
      ),
    delete: (key, options) =>
      write(
        () => [typeof key === 'string' ? { delete: key } : { deletePrefix: key.prefix }],
        () => data.delete(key, options),
      ),
    transact: (transaction, options) =>
      write(
        () => [...(transaction.then ?? []), ...(transaction.else ?? [])],
        () => data.transact(transaction, options),
      ),
  };
}

function scopesOfAll(changes: () => Change<unknown>[]): string[] {
  try {
    return changes().flatMap(scopesOf);
  } catch {
    // The arguments are malformed. The library writes nothing, and rejects them with a clearer error.
    return [];
  }
}

function scopesOf(change: Change<unknown>): string[] {
  if ('deletePrefix' in change) return [scopeOfPrefix('raft', change.deletePrefix)];
  const key = change.put ?? change.delete;
  return scriptOf(key) === null ? [scopeOfKey('raft', key)] : [];
}
