// The type checker runs these tests. A result's declared type must not widen the prefix that a call names.

import { withActions } from '../../src/rooms/library/actions/index.ts';
import type { Hooks } from '../../src/rooms/library/bindings/react.ts';
import type { Guest } from '../../src/rooms/library/guest.ts';
import type {
  Cluster,
  Entry,
  EntryKey,
  Json,
  KeyChange,
  KeyUnder,
  LiveView,
  NoSchemas,
  PredictingView,
  Presence,
  Schema,
  Schemas,
  Snapshot,
  ValueUnder,
  WatchBatch,
} from '../../src/rooms/library/index.ts';

type AppSchemas = Record<'n/', Schema<number>> & Record<'text/', Schema<string>>;

declare const room: Cluster<Json, AppSchemas>;
declare const guest: Guest<Json, AppSchemas>;
declare const hooks: Hooks<Json, AppSchemas, unknown, NoSchemas>;
declare const isFirst: boolean;

export const views: LiveView<number>[] = [
  room.live({ prefix: 'n/' }),
  room.live({ key: 'n/1' }),
  room.live({ prefix: isFirst ? 'n/a' : 'n/b', limit: 1 }),
  guest.live({ prefix: 'n/' }),
  withActions(room, { version: 1, actions: {} }).live({ prefix: 'n/' }),
];
export const predicting: PredictingView<number> = room.live({ prefix: 'n/', predict: true });
export const presence: Presence<number> = room.presence('n');
export const entry: Promise<Entry<number> | null> = room.get('n/1');
export const lists: Promise<Entry<number>[]>[] = [
  room.entries({ prefix: 'n/' }),
  room.runTransaction((tx): Promise<Entry<number>[]> => tx.entries({ prefix: 'n/' })),
];
export const changes: AsyncIterable<KeyChange<number>> = room.watch({ prefix: 'n/' });
export const batches: AsyncIterable<WatchBatch<number>> = room.watch({ prefix: 'n/' }, { batch: true });
export const snapshots: Snapshot<number>[] = [
  hooks.useEntries({ prefix: 'n/' }),
  hooks.usePredictedEntries({ prefix: 'n/' }),
];

export const wider: LiveView<Json> = room.live({ prefix: 'n/' });
// @ts-expect-error -- the other prefix has strings
export const wrong: LiveView<number> = room.live({ prefix: 'text/' });

export function genericCodeNamesTheResult<V, S extends Schemas, P extends string>(
  cluster: Cluster<V, S>,
  prefix: P,
): LiveView<ValueUnder<V, S, P>, EntryKey<S, P>> {
  return cluster.live({ prefix });
}

export async function anEntrysKeyKeepsItsSchema(key: KeyUnder<'n/'>): Promise<(number | null | undefined)[]> {
  const view = room.live({ key });
  const ofActions = withActions(room, { version: 1, actions: {} }).live({ key });
  const snapshot = hooks.useEntries({ key });
  const list = await room.entries({ prefix: key });
  const entries = [
    ...view.getSnapshot().entries,
    ...ofActions.getSnapshot().entries,
    ...snapshot.entries,
    ...list,
  ];
  for await (const { value } of room.watch({ key })) return [value];
  return entries.map(({ value }) => value);
}

export function aBrandedKeyKeepsItsSchema(key: `n/${string}` & { readonly brand: 'id' }): number | undefined {
  return room.live({ key }).getSnapshot().entries[0]?.value;
}

export async function aRangeWithoutPrefixContinuesAList(from: string): Promise<Entry<number>[]> {
  let page = await room.entries({ prefix: 'n/', limit: 10 });
  if (page.length === 10) page = await room.entries({ from, to: 'n0', limit: 10 });
  return page;
}

export function genericCodeWidensTheResult<V, S extends Schemas>(
  cluster: Cluster<V, S>,
): LiveView<ValueUnder<V, S, string>> {
  return cluster.live({ prefix: 'n/' });
}
