import type { RecordedAnswer, RecordedRequest, Recorder } from '../../instruments/check/history/recorder.ts';
import type { RequestedChange } from '../../instruments/check/history/store-request.ts';
import { ClusterError, type Change, type Shared, type Transaction } from '../../tab/index.ts';
import type { NodePage } from './page.ts';

/** Adds a page's reads and writes to the history. Reads must not overlap. Writes may, so each call gets a new recorder. */
export function recorded(page: NodePage, createRecorder: () => Recorder): Shared {
  const { cluster } = page;

  function follow<T>(
    asked: RecordedRequest,
    call: Promise<T>,
    responseOf: (result: T) => RecordedAnswer,
  ): Promise<T> {
    const recorder = createRecorder();
    recorder.record('invoke', asked);
    call.then(
      (result) => recorder.record('ok', asked, responseOf(result)),
      (error: unknown) => recorder.fail(asked, error instanceof ClusterError ? error.outcome : 'unknown'),
    );
    return call;
  }

  function write<T extends RecordedAnswer>(transaction: Transaction<string>, call: Promise<T>): Promise<T> {
    // Record each ephemeral key's expiry as a conditional delete that never completes, so it may happen at any later
    // time.
    for (const change of transaction.then ?? []) {
      if (change.put === undefined || change.ephemeral !== true) continue;
      const expiry = { if: [{ key: change.put, value: change.value }], then: [{ delete: change.put }] };
      createRecorder().record('invoke', askedOf(expiry));
    }
    return follow(askedOf(transaction), call, (result) => result);
  }

  return {
    get: (key, options) =>
      follow({ f: 'get', key, value: null }, cluster.get(key, options), (entry) => ({
        value: entry?.value ?? null,
      })),
    entries: (range, options) =>
      follow(
        { f: 'entries', key: range?.prefix ?? '', value: null },
        cluster.entries(range, options),
        (all) => ({
          value: all.map(({ key, value, revision }) => ({ key, value, revision })),
          revision: page.readRevision,
        }),
      ),
    put: (key, value, options) =>
      write(
        { then: [{ put: key, value, ephemeral: options?.ephemeral === true }] },
        cluster.put(key, value, options),
      ),
    delete: (key: string, options) => write({ then: [{ delete: key }] }, cluster.delete(key, options)),
    transact: (transaction, options) => write(transaction, cluster.transact(transaction, options)),
    watch: cluster.watch.bind(cluster),
    locks: cluster.locks,
  };
}

function askedOf({
  if: conditions = [],
  then = [],
  else: otherwise = [],
}: Transaction<string>): RecordedRequest {
  const value = { if: conditions, then: then.map(changeOf), else: otherwise.map(changeOf) };
  return { f: 'transact', key: '', value };
}

function changeOf(change: Change<string>): RequestedChange {
  if (change.put !== undefined) return { put: change.put, value: change.value };
  if (change.delete !== undefined) return { delete: change.delete };
  throw new Error('A history cannot contain the deletion of a prefix.');
}
