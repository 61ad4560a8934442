import { expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { withActions } from '../../../../src/rooms/library/actions/index.ts';
import type { Cluster, Codec, Schema } from '../../../../src/rooms/library/index.ts';
import { createTestNetwork } from '../../../../src/rooms/test-kits/index.ts';

async function roomWith(
  schema?: Schema,
  codec: 'json' | Codec<unknown> | 'text' = 'json',
): Promise<Cluster<unknown>> {
  const network = createTestNetwork({ seed: 1 });
  onTestFinished(() => network.close());
  const options = {
    app: 'test',
    ...(codec !== 'text' && { codec }),
    ...(schema && { schemas: { k: schema } }),
  };
  return network.openTab().openCluster(options as { app: string }) as unknown as Promise<Cluster<unknown>>;
}

const WRITES: [string, (room: Cluster<unknown>, value: unknown) => Promise<unknown>][] = [
  ['put', (room, value) => room.put('k', value)],
  ['transact', (room, value) => room.transact({ then: [{ put: 'k', value }] })],
  ['update', (room, value) => room.update('k', () => value)],
  ['a transaction', (room, value) => room.runTransaction((tx) => tx.put('k', value))],
  [
    'an action',
    (room, value) =>
      withActions(room, { version: 1, actions: { set: (tx) => tx.put('k', value) } }).run('set'),
  ],
  ['a presence', async (room, value) => room.presence('k').set(value)],
];

const invalid = (text: string) => ({
  code: 'invalid',
  outcome: 'failed',
  message: expect.stringContaining(text) as unknown,
});

class Account {
  name = 'Ada';
  readonly #balance = 70;
  balance(): number {
    return this.#balance;
  }
}

it.each(WRITES)('%s refuses a value that its schema would change on every read', async (_, write) => {
  const room = await roomWith(z.object({ price: z.number().transform((euros) => euros * 100) }));
  await expect(write(room, { price: 5 })).rejects.toMatchObject(invalid('changes it again on every read'));
  expect(await room.entries()).toEqual([]);
});

it.each(WRITES)('%s refuses an instance with private state', async (_, write) => {
  const room = await roomWith();
  const problem = 'JSON omits the private member #balance of the instance at value.account';
  await expect(write(room, { account: new Account() })).rejects.toMatchObject(invalid(problem));
  expect(await room.entries()).toEqual([]);
});

it('channels and actions refuse an instance with private state, also if it is inherited', async () => {
  const room = await roomWith();
  const savings = new (class extends Account {})();
  const app = withActions(room, {
    version: 1,
    actions: { take: (_, value: unknown) => value, give: () => savings },
  });
  expect(() => room.channel('c').send(savings)).toThrow('#balance');
  await expect(app.run('take', savings)).rejects.toMatchObject(invalid('#balance'));
  await expect(app.run('give')).rejects.toMatchObject(invalid('#balance'));
});

it('an instance is stored if its public fields or its toJSON hold its state', async () => {
  class Square {
    static #size = 2;
    side = Square.#size;
    get area(): number {
      return this.side ** 2;
    }
    color(): string {
      return '#fff';
    }
  }
  class Saved extends Account {
    toJSON() {
      return { balance: this.balance() };
    }
  }
  const room = await roomWith();
  await room.put('k', [new Square(), new Saved()]);
  expect((await room.get('k'))?.value).toEqual([{ side: 2 }, { balance: 70 }]);
});

let salt = 0;
/** Encodes a value differently each time, as an encrypting codec does. */
const salted: Codec<unknown> = {
  encode: (value) => JSON.stringify([(salt += 1), [...(value as Set<bigint>)].map(String)]),
  decode: (text) => new Set((JSON.parse(text) as [number, string[]])[1].map(BigInt)),
};
const withDefault = z
  .object({ a: z.number().optional(), b: z.number() })
  .transform((value) => ({ ...value, a: value.a ?? 1 }));

it.each<[string, Schema, 'json' | 'text' | Codec<unknown>, unknown, unknown]>([
  ['rounds', z.number().transform(Math.round), 'json', 1.2, 1],
  ['reorders properties', withDefault, 'json', { b: 2 }, { a: 1, b: 2 }],
  ['revives a date', z.coerce.date(), 'json', new Date(5), new Date(5)],
  ['trims text', z.string().trim(), 'text', ' a ', 'a'],
  ['changes nothing, with a salted codec', z.set(z.bigint()), salted, new Set([1n]), new Set([1n])],
])('a schema that %s is accepted', async (_, schema, codec, value, stored) => {
  const room = await roomWith(schema, codec);
  await room.put('k', value);
  expect((await room.get('k'))?.value).toEqual(stored);
});

it.each<[string, Schema, 'text' | Codec<unknown>, unknown]>([
  ['text', z.string().transform((text) => `${text} `), 'text', '1'],
  ['a custom codec', z.set(z.bigint().transform((count) => count * 2n)), salted, new Set([1n])],
])('a schema that changes its own output is refused with %s', async (_, schema, codec, value) => {
  const room = await roomWith(schema, codec);
  await expect(room.put('k', value)).rejects.toMatchObject(invalid('changes it again on every read'));
});
