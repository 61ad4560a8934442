import * as v from 'valibot';
import { z } from 'zod';
import {
  withActions,
  type ActionMap,
  type ActionScope,
  type ActionsOptions,
  type Timer,
} from '../../src/library/actions/index.ts';
import type { Cluster, Json, NoSchemas } from '../../src/library/index.ts';

declare const room: Cluster<Json>;
const version = 1;
const plan = (_tx: ActionScope, day: Date) => day.getDay();
const bid = (_tx: ActionScope, amount: number) => amount;

export function rejectsFalseDeclarations(): void {
  // @ts-expect-error -- the action would receive a string
  withActions(room, { version, actions: { plan: (_tx, day: Date) => day.getDay() } });
  // @ts-expect-error -- only another action has a schema
  withActions(room, { version, actions: { plan, bid }, args: { bid: [z.number()] } });
  // @ts-expect-error -- the schema does not convert the string
  withActions(room, { version, actions: { plan }, args: { plan: [z.string()] } });
  // @ts-expect-error -- a string is not a number
  withActions(room, { version, actions: { bid: (_tx, n: number) => n }, args: { bid: [v.string()] } });
  // @ts-expect-error -- an object is not a number
  withActions(room, { version, actions: { bid }, args: { bid: [z.object({ amount: z.number() })] } });
}

export function checksTimers(name: string, timer: Timer): void {
  withActions(room, {
    version,
    actions: {
      start(tx) {
        tx.schedule('t', { action: 'close', at: 1 });
        tx.schedule('t', { action: name, at: 1 });
        tx.schedule('t', timer);
        // @ts-expect-error -- the name is misspelled
        tx.schedule('t', { action: 'clsoe', at: 1 });
      },
      close: (tx) => bid(tx, 1),
    },
  });
  withActions(room, {
    version,
    // @ts-expect-error -- the name is misspelled
    actions: { bid, start: (tx) => tx.schedule('t', { action: 'bit', at: 1 }) },
    args: { bid: [z.number()] },
  });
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
