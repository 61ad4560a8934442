import type { Cluster, ClusterError, Entry, LiveView, Schemas, ValueUnder } from 'tabraft';
import type { Guest } from 'tabraft/guest';

export interface List<V> {
  entries: readonly Entry<V>[];
  error: ClusterError | null;
  mayHaveMore: boolean;
}

/** Shows the first keys of a prefix, or with `reverse` the last ones, and more of them after each `loadMore()`. */
export function showList<V, S extends Schemas, P extends string>(
  room: Cluster<V, S> | Guest<V, S>,
  { prefix, reverse = false, pageSize = 50 }: { prefix: P; reverse?: boolean; pageSize?: number },
  render: (list: List<ValueUnder<V, S, P>>) => void,
) {
  let view: LiveView<ValueUnder<V, S, P>> | undefined;
  let limit = 0;

  function loadMore() {
    const last = view?.getSnapshot();
    if (last && !last.loaded && !last.error) return; // a scroll handler calls this often
    limit += pageSize;
    view = room.live({ prefix, limit, reverse, replaces: view });
    view.subscribe(({ entries, loaded, error }) => {
      const isFull = entries.length === limit || error?.code === 'undecodable'; // hidden entries count too
      render({ entries, error, mayHaveMore: loaded ? isFull : !error });
    });
  }

  loadMore();
  return { loadMore, close: () => view?.close() };
}
