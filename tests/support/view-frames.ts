import { withActions } from '../../src/rooms/library/actions/index.ts';
import type { LiveOptions, LiveView, Snapshot } from '../../src/tab/api/types.ts';
import type { Guest } from '../../src/rooms/library/guest.ts';
import type { Cluster } from '../../src/rooms/library/index.ts';

type OpenView = <V>(client: Cluster<V> | Guest<V>, scope: LiveOptions) => LiveView<unknown>;

/** The two kinds of views, for `describe.each`. */
export const VIEW_KINDS: [string, OpenView][] = [
  ['a view', (client, scope) => (client as Cluster<unknown>).live(scope)],
  [
    'a view of actions',
    (client, scope) => withActions(client as Cluster<unknown>, { version: 1, actions: {} }).live(scope),
  ],
];

/** The flags that are set, the code of the error, and the values: "loaded stale salad soup". */
export function frameOf({ loaded, stale, error, entries }: Snapshot<unknown>): string {
  const words = [loaded && 'loaded', stale && 'stale', error?.code, ...entries.map(({ value }) => value)];
  return words.filter(Boolean).join(' ');
}

/** Collects all snapshots from now on. */
export function framesIn(view: LiveView<unknown>): string[] {
  const frames: string[] = [];
  view.subscribe((snapshot) => frames.push(frameOf(snapshot)));
  return frames;
}
