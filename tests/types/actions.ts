import * as v from 'valibot';
import { z } from 'zod';
import {
  withActions,
  type ActionMap,
  type ActionScope,
  type ActionsOptions,
  type Timer,
} from '../../src/rooms/library/actions/index.ts';
import type { Cluster, Json, NoSchemas } from '../../src/rooms/library/index.ts';

declare const room: Cluster<Json>;
const version = 1;
const plan = (_tx: ActionScope, day: Date) => day.getDay();
const bid = (_tx: ActionScope, amount: number) => amount;

export function rejectsFalseDeclarations(): void {
  // @ts-expect-error -- a date is not a number, and neither is its JSON
  withActions(room, { version, actions: { plan }, args: { plan: [z.number()] } });
  // @ts-expect-error -- a string is not a number
  withActions(room, { version, actions: { bid: (_tx, n: number) => n }, args: { bid: [v.string()] } });
  // @ts-expect-error -- an object is not a number
  withActions(room, { version, actions: { bid }, args: { bid: [z.object({ amount: z.number() })] } });
}

export function acceptsSpreadActions(more: ActionMap, name: string, timer: Timer): void {
  withActions(room, {
    version,
    actions: {
      ...more,
      lock(tx) {
        tx.schedule('t', { action: 'block', at: 1 });
        tx.schedule('t', { action: name, at: 1 });
        tx.schedule('t', timer);
      },
    },
  });
  const args = { bid: [z.number()], other: [z.string()] } as const;
  withActions(room, { version, actions: { ...more, bid }, args });
}

export function acceptsParametersThatCanWork(): void {
  const store = (tx: ActionScope, day: Date) => tx.put('day', day);
  const tag = (_tx: ActionScope, tags: Iterable<string>) => [...tags];
  const count = (_tx: ActionScope, list: { length: number }) => list.length;
  const link = (tx: ActionScope, url: URL) => tx.put('link', url);
  void withActions(room, { version, actions: { store } }).run('store', new Date());
  withActions(room, { version, actions: { store, bid }, args: { bid: [z.number()] } });
  withActions(room, { version, actions: { store }, args: { store: [z.iso.datetime()] } });
  withActions(room, { version, actions: { link }, args: { link: [z.url()] } });
  withActions(room, { version, actions: { tag }, args: { tag: [z.array(z.string())] } });
  withActions(room, { version, actions: { tag }, args: { tag: [z.string()] } });
  withActions(room, { version, actions: { count }, args: { count: [z.tuple([z.number()])] } });
  withActions(room, { version, actions: { bid }, args: { bid: [z.number().transform(String)] } });
}

export function acceptsWorkingPrograms(untyped: ActionMap): void {
  const converting = { version, actions: { plan }, args: { plan: [z.coerce.date()] } };
  withActions(room, converting);
  withActions<Json, NoSchemas, typeof converting.actions>(room, converting);
  withActions(room, { version, actions: { plan }, args: { plan: [z.coerce.date()] } });
  withActions(room, { version, actions: { plan: (_tx, day: Date | string, end?: Date) => [day, end] } });
  withActions(room, {
    version,
    actions: { pick: (_tx, side: 'a' | 'b') => side },
    args: { pick: [z.string()] },
  });
  withActions(room, { version, actions: { bid }, args: { bid: [z.number().nullable()] } });
  withActions(room, { version, actions: { bid }, args: { bid: [z.unknown()] } });
  withActions(room, { version, actions: { bid }, args: { bid: [z.any()] } });
  withActions(room, { version, actions: { bid }, args: { bid: [z.string().transform(Number)] } });
  withActions(room, { version, actions: untyped });
  withActions(room, {
    version,
    actions: { ...untyped, start: (tx) => tx.schedule('t', { action: 'close', at: 1 }) },
  });
}

export async function acceptsGenericCode<A extends ActionMap, T>(options: ActionsOptions<A>, value: T) {
  await withActions(room, { version, actions: { echo: (_tx, given: T) => given } }).run('echo', value);
  return [withActions(room, options), value];
}
