// The type checker runs these tests. Nothing calls the functions.

import * as v from 'valibot';
import { expectTypeOf } from 'vitest';
import { z } from 'zod';
import {
  ClusterError,
  createCluster,
  openCluster,
  type Cluster,
  type Diagnosis,
  type Json,
  type Phase,
} from '../../src/rooms/library/index.ts';

interface Seat {
  guest: string;
}

export async function anInterfacePassesTheJsonCodec(seat: Seat): Promise<void> {
  const cluster = await openCluster({ app: 'a', codec: 'json' });
  await cluster.put('k', seat);
  await cluster.update('k', () => seat);
  await cluster.transact({ if: [{ key: 'k', value: seat }], then: [{ put: 'k', value: [seat] }] });
  await cluster.presence('people').set(seat);
  expectTypeOf((await cluster.get('k'))?.value).toEqualTypeOf<Json | undefined>();
  const seats = await createCluster<Seat>({ app: 'a', codec: 'json' });
  // @ts-expect-error A named type stays strict.
  await seats.put('k', { name: 'Ada' });
}

export async function schemasTypeEachPrefix(anyKey: string, number: number): Promise<void> {
  const schemas = {
    'seat/': z.object({ guest: z.string() }),
    'seat/count': v.number(),
    'people/': v.string(),
  };
  const cluster = await openCluster({ app: 'a', codec: 'json', schemas });
  expectTypeOf((await cluster.get(`seat/${number}`))?.value).toEqualTypeOf<Seat | undefined>();
  expectTypeOf((await cluster.get('seat/count'))?.value).toEqualTypeOf<number | undefined>();
  expectTypeOf((await cluster.get('other'))?.value).toEqualTypeOf<Json | undefined>();
  expectTypeOf(cluster.live({ prefix: 'seat/' }).getSnapshot().entries[0]?.value).toEqualTypeOf<
    Seat | number | undefined
  >();
  expectTypeOf(cluster.presence('people').getSnapshot().entries[0]?.value).toEqualTypeOf<
    string | undefined
  >();
  await cluster.update('seat/count', (count = 0) => count + 1);
  await cluster.put(anyKey, true);
  // @ts-expect-error A seat is no number.
  await cluster.put('seat/1', 1);
  // @ts-expect-error Neither is it one in a transaction.
  await cluster.runTransaction((tx) => tx.put('seat/1', 1));
}

export async function codecsTypeTheValues(): Promise<void> {
  expectTypeOf(await openCluster({ app: 'a' })).toEqualTypeOf<Cluster>();
  expectTypeOf(await createCluster({ app: 'a', codec: 'bytes' })).toEqualTypeOf<Cluster<Uint8Array>>();
  // @ts-expect-error A new cluster takes no invitation.
  await createCluster({ app: 'a', invitation: '' });
}

export async function genericCodeKeepsItsType<V>(
  cluster: Cluster<V>,
  key: string,
  value: V,
): Promise<V | undefined> {
  await cluster.put(key, value);
  await cluster.transact({ then: [{ put: key, value }] });
  return (await cluster.get(key))?.value;
}

export function codesAndEventsAreTyped(cluster: Cluster, error: unknown): boolean {
  cluster.addEventListener('change', ({ status }) => expectTypeOf(status.phase).toEqualTypeOf<Phase>());
  expectTypeOf<'timeout'>().not.toExtend<ClusterError['code']>();
  return error instanceof ClusterError && error.code === 'conflict';
}

export async function loggersAndDiagnosesAreTyped(): Promise<void> {
  const cluster = await openCluster({ app: 'a', logger: console });
  expectTypeOf(await cluster.diagnose()).toEqualTypeOf<Diagnosis>();
  await createCluster({
    app: 'a',
    logger: (event) => {
      if (event.type === 'election') expectTypeOf(event.term).toEqualTypeOf<number>();
    },
  });
  // @ts-expect-error An object needs all four levels.
  await openCluster({ app: 'a', logger: { warn: () => undefined } });
}
