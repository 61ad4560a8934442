// The type checker runs these tests. Nothing calls the functions.

import { expectTypeOf } from 'vitest';
import { z } from 'zod';
import { withActions } from '../../src/rooms/library/actions/index.ts';
import * as forGuests from '../../src/rooms/library/bindings/guest-react.ts';
import { ClusterProvider, createHooks, useChannel, useKey } from '../../src/rooms/library/bindings/react.ts';
import type { Guest, GuestStatus } from '../../src/rooms/library/guest.ts';
import type { Cluster, ClusterStatus, Json, Entry } from '../../src/rooms/library/index.ts';

const schemas = { lot: z.object({ price: z.number() }), 'bid/': z.number(), 'people/': z.string() };
const hooks = createHooks({
  options: { app: 'a', codec: 'json', schemas },
  channels: { cursor: z.tuple([z.number(), z.number()]) },
  actions: (cluster) =>
    withActions(cluster, {
      version: 1,
      actions: {
        async bid(tx, price: number) {
          tx.put('lot', { price });
          return (await tx.get('bid/1'))?.value;
        },
      },
    }),
});

export function schemasTypeTheViews(id: number): void {
  expectTypeOf(hooks.useCluster()).toEqualTypeOf<Cluster<Json, typeof schemas>>();
  expectTypeOf(hooks.useKey('lot').value).toEqualTypeOf<{ price: number } | undefined>();
  expectTypeOf(hooks.useKey('other').value).toEqualTypeOf<Json | undefined>();
  expectTypeOf(hooks.usePredictedKey(`bid/${id}`).value).toEqualTypeOf<number | undefined>();
  expectTypeOf(hooks.useEntries('bid/').entries[0]?.value).toEqualTypeOf<number | undefined>();
  expectTypeOf(hooks.usePredictedEntries({ prefix: 'bid/' }).entries[0]?.value).toEqualTypeOf<
    number | undefined
  >();
  expectTypeOf(hooks.usePresence('people', 'Ada').entries[0]?.value).toEqualTypeOf<string | undefined>();
  // @ts-expect-error A person is no number.
  hooks.usePresence('people', 1);
}

export function actionsTypeTheirCalls(): void {
  const bid = hooks.useAction('bid');
  expectTypeOf(bid.run).toEqualTypeOf<(price: number) => Promise<number | undefined>>();
  expectTypeOf(bid.result).toEqualTypeOf<number | undefined>();
  // @ts-expect-error A price is no string.
  void hooks.useActions().run('bid', '1');
  // @ts-expect-error There is no such action.
  hooks.useAction('sell');
  // @ts-expect-error This app has no actions.
  createHooks({ options: { app: 'a' } }).useAction('bid');
}

export function schemasTypeTheChannels(): void {
  const send = hooks.useChannel('cursor', ({ value }) =>
    expectTypeOf(value).toEqualTypeOf<[number, number]>(),
  );
  // @ts-expect-error A cursor has two numbers.
  send([1]);
  hooks.useChannel('other', ({ value }) => expectTypeOf(value).toEqualTypeOf<Json>());
}

export function codecsTypeTheValues(): void {
  const codec = { encode: (day: Date) => day.toISOString(), decode: (text: string) => new Date(text) };
  const texts = createHooks({
    options: { app: 'a' },
    actions: (cluster) =>
      withActions(cluster, { version: 1, actions: { say: (tx, text: string) => tx.put('k', text) } }),
  });
  expectTypeOf(texts.useKey('k').value).toEqualTypeOf<string | undefined>();
  expectTypeOf(texts.useAction('say').run).parameters.toEqualTypeOf<[string]>();
  expectTypeOf(createHooks({ options: { app: 'a', codec: 'bytes' } }).useCluster()).toEqualTypeOf<
    Cluster<Uint8Array>
  >();
  expectTypeOf(createHooks({ options: { app: 'a', codec } }).useCluster()).toEqualTypeOf<Cluster<Date>>();
  // @ts-expect-error The provider must not change what the types come from.
  void hooks.ClusterProvider({ options: { codec: 'bytes' } });
}

export function plainHooksTakeTypeArguments(cluster: Cluster<number>): void {
  expectTypeOf(useKey<number>('k').value).toEqualTypeOf<number | undefined>();
  expectTypeOf(useChannel<number>('k')).parameters.toEqualTypeOf<[number]>();
  void ClusterProvider({ cluster, actions: (room) => withActions(room, { version: 1, actions: {} }) });
}

export function guestsAndMembersShareTheHooks(guest: Guest<Json>): void {
  const either = forGuests.createHooks({
    options: { app: 'a', codec: 'json', schemas },
    members: () => import('../../src/rooms/library/index.ts'),
    actions: (client) => {
      expectTypeOf<Extract<keyof typeof client, 'put' | 'get'>>().toEqualTypeOf<'get'>();
      return withActions(client, {
        version: 1,
        actions: { bid: (tx, price: number) => tx.put('lot', { price }) },
      });
    },
  });
  expectTypeOf(either.useAction('bid').run).parameters.toEqualTypeOf<[number]>();
  expectTypeOf(either.useKey('lot').value).toEqualTypeOf<{ price: number } | undefined>();
  expectTypeOf(either.useClient().get('bid/1')).resolves.toEqualTypeOf<Entry<number> | null>();
  expectTypeOf(either.useCluster()).toEqualTypeOf<Cluster<Json, typeof schemas>>();
  expectTypeOf(either.useStatus()).toEqualTypeOf<ClusterStatus | GuestStatus>();
  expectTypeOf(hooks.useStatus()).toEqualTypeOf<ClusterStatus>();
  void ClusterProvider({ cluster: guest });
  // @ts-expect-error This entry always has the library.
  createHooks({ options: { app: 'a' }, members: () => import('../../src/rooms/library/index.ts') });
}
