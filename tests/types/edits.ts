// The type checker runs these tests. Nothing calls the functions.

import * as v from 'valibot';
import { expectTypeOf } from 'vitest';
import { z } from 'zod';
import {
  withActions,
  type Actions,
  type ActionScope,
  type ActionsOptions,
} from '../../src/rooms/library/actions/index.ts';
import { createHooks, useField } from '../../src/rooms/library/bindings/react.ts';
import type { AnyRoom, Guest } from '../../src/rooms/library/guest.ts';
import type { Advice, Cluster, Json, KeyUnder, Entry } from '../../src/rooms/library/index.ts';

const card = z.object({
  title: z.string(),
  votes: z.number(),
  address: z.object({ city: z.string().nullable() }).optional(),
  steps: z.array(z.object({ text: z.string() })),
});
const schemas = { 'card/': card, 'count/': z.number() };
const hooks = createHooks({ options: { app: 'a', codec: 'json', schemas } });
type Card = z.infer<typeof card>;
type Room = Cluster<Json, typeof schemas>;

export async function aKeyKeepsItsPrefix(room: Room): Promise<void> {
  for (const { key } of await room.entries({ prefix: 'card/' })) {
    expectTypeOf((await room.get(key))?.value).toEqualTypeOf<Card | undefined>();
    // @ts-expect-error A card is not a number.
    await room.put(key, 1);
  }
  for (const { key } of hooks.usePredictedEntries('count/').entries) await room.update(key, (n = 0) => n + 1);
  for await (const { key } of room.watch({ prefix: 'count/' })) await room.update(key, (n = 0) => n + 1);
}

export async function aKeyStillMixesWithStrings(room: Room, text: string): Promise<Entry<Card>[]> {
  const cards = await room.entries({ prefix: 'card/' });
  const byKey = new Map(cards.map(({ key, value }) => [key, value]));
  const seen: Record<string, boolean> = {};
  byKey.get(text);
  for (const { key } of await room.entries({ prefix: 'count/' }))
    seen[key] = byKey.has(key) || key === 'count/1';
  return cards;
}

export function schemasTypeThePathOfAField(key: KeyUnder<'card/'>, anyKey: string, index: number): void {
  hooks.useField(key, { path: 'title' });
  hooks.useField('card/7', { path: 'address.city', save: (text) => Promise.resolve(text.trim()) });
  hooks.useField('card/7', { path: `steps.${index}.text` });
  hooks.useField(anyKey, { path: 'any.path' });
  useField('card/7', { path: 'any.path' });
  // @ts-expect-error Votes are not text.
  hooks.useField(key, { path: 'votes' });
  // @ts-expect-error There is no such property.
  hooks.useField('card/7', { path: 'address.town' });
}

export async function argsTypeTheCall(room: Room): Promise<void> {
  const { run } = withActions(room, {
    version: 1,
    args: { rename: [z.number(), v.string()], plan: [z.string().transform((text) => new Date(text))] },
    actions: {
      rename: (_, id, title) => `${id}${title}`,
      plan: (tx, day: Date) => tx.put('count/day', day.getDay()),
      unchecked: (_, count: number) => count,
    },
  });
  expectTypeOf(await run('rename', 7, 'Rent')).toEqualTypeOf<string>();
  await run('plan', '2030-01-01');
  await run('plan', new Date());
  await run('unchecked', 1);
  // @ts-expect-error The id is a number.
  await run('rename', '7', 'Rent');
  // @ts-expect-error The title is a string.
  await run('rename', 7, 7);
}

const actions = { bid: (tx: ActionScope<string>, price: number) => tx.put('price', String(price)) };

export function namedTypesStillFit(
  room: Cluster,
  options: ActionsOptions<typeof actions>,
): Actions<typeof actions, string>[] {
  const rules = { version: 1, actions, args: { bid: [z.number()] } };
  return [
    withActions(room, options),
    withActions(room, rules),
    withActions(room, { version: 1, actions, args: { bid: [z.number()] } }),
  ];
}

export function genericCodeKeepsItsActions<A extends typeof actions>(
  room: Cluster,
  options: ActionsOptions<A>,
): Actions<A, string> {
  return withActions(room, options);
}

export function aRoomWithSchemasHasTheCallsOfJson(
  room: Cluster<Json, Pick<typeof schemas, 'count/'>>,
): Pick<Cluster<Json>, 'get' | 'entries' | 'put' | 'live'> {
  return room;
}

const BUTTONS: Partial<Record<Advice, [label: string, act: (room: AnyRoom) => unknown]>> = {
  'start-anew': ['Start anew', (room) => room.startAnew?.()],
  'drop-writes': ['Join anyway', (room) => room.joinOtherSide?.({ dropWrites: true })],
  'dismiss-fork': ['Dismiss', (room) => room.dismissFork?.()],
};

export function theAdviceBannerTakesEveryRoom(
  given: Room | Cluster | Guest<Json, typeof schemas>,
  button: HTMLButtonElement,
): void {
  const room: AnyRoom = given;
  expectTypeOf(given.self.isGuest).toEqualTypeOf<boolean>();
  room.addEventListener('change', ({ status }) => {
    const [label = '', act] = BUTTONS[status.advice ?? 'wait'] ?? [];
    button.textContent = label;
    button.onclick = () => act?.(room);
  });
}
