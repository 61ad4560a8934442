import type { Cluster } from 'tabraft';
import { withActions } from 'tabraft/actions';
import type { Guest } from 'tabraft/guest';
import type { BoardStore } from './board.ts';

/** A guest writes only through an action. */
export function writerOf(room: Cluster | Guest): BoardStore['write'] {
  const actions = withActions(room, {
    version: 1,
    actions: {
      write(tx, key: string, value: string) {
        tx.put(key, value);
      },
    },
  });
  return (key, value) => actions.run('write', key, value);
}
