import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { withActions } from '../../../../src/rooms/library/actions/index.ts';
import type { Cluster, Json, Schema } from '../../../../src/rooms/library/index.ts';
import { inTabs } from '../../../support/sim-tabs.ts';

const OPTIONS = { app: 'test', signaling: '/signaling', codec: 'json' } as const;
const TOO_DEEP = 'nested too deeply for its schema';

/** Each level has so many wrappers that the stack overflows even after the engine has optimized them. */
function wrapped<T>(inner: T, wrap: (schema: T) => T): T {
  return Array.from({ length: 100 }).reduce<T>(wrap, inner);
}

const zodTree: z.ZodType = wrapped<z.ZodType>(z.object({ a: z.lazy(() => zodTree).optional() }), (schema) =>
  schema.readonly(),
);
const valibotTree: v.GenericSchema = wrapped<v.GenericSchema>(
  v.object({ a: v.optional(v.lazy(() => valibotTree)) }),
  (schema) => v.pipe(schema, v.readonly()),
);
const deep = JSON.parse(`${'{"a":'.repeat(3000)}{}${'}'.repeat(3000)}`) as Json;

describe.each<[string, Schema]>([
  ['zod', zodTree],
  ['valibot', valibotTree],
])('a value that overflows the stack of a recursive %s schema', (_, tree) => {
  it(
    'is named as the cause by writes, reads and actions',
    inTabs(async (tabs) => {
      const plain = (await tabs.openTab().openCluster(OPTIONS)) as unknown as Cluster<Json>;
      await plain.put('tree/stored', deep);
      const { invitation } = plain;
      const room = await tabs.openTab().openCluster({ ...OPTIONS, invitation, schemas: { 'tree/': tree } });
      const { run } = withActions(room, {
        version: 1,
        actions: { check: (_tx, _value: Json) => undefined, store: (tx) => tx.put('tree/new', deep) },
        args: { check: [tree] },
      });
      const failure = (code: string) => ({ code, message: expect.stringContaining(TOO_DEEP) as string });
      await expect(room.put('tree/new', deep)).rejects.toMatchObject(failure('invalid'));
      await expect(room.get('tree/stored')).rejects.toMatchObject(failure('undecodable'));
      await expect(run('check', deep)).rejects.toMatchObject(failure('invalid'));
      await expect(run('store')).rejects.toMatchObject(failure('invalid'));
    }),
  );
});

it(
  'another RangeError in a schema is not blamed on nesting',
  inTabs(async (tabs) => {
    const day = v.pipe(
      v.string(),
      v.transform((text) => new Date(text).toISOString()),
    );
    const room = await tabs.openTab().openCluster({ ...OPTIONS, schemas: { day } });
    await expect(room.put('day', 'never')).rejects.toThrow('Invalid time value');
  }),
);
