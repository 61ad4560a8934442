import { expect, it, onTestFinished } from 'vitest';
import { computed, reactive, ref } from 'vue';
import { z } from 'zod';
import { withActions } from '../../../../src/rooms/library/actions/index.ts';
import type { Cluster, Json } from '../../../../src/rooms/library/index.ts';
import { createTestNetwork } from '../../../../src/rooms/test-kits/index.ts';

async function setUp() {
  const network = createTestNetwork({ seed: 1 });
  onTestFinished(() => network.close());
  const tab = network.openTab();
  const schemas = { link: z.string().refine((text) => new URL(text).protocol === 'https:') };
  const room = (await tab.openCluster({ app: 'test', codec: 'json', schemas })) as unknown as Cluster<Json>;
  return { tab, room };
}

class Price {
  cents = 100;
  get value(): number {
    return this.cents / 100;
  }
}

class PrivateName extends Price {
  readonly #name = 'Ada';
  get name(): string {
    return this.#name;
  }
}

class BackedName {
  _name = 'Ada';
  get name(): string {
    return this._name;
  }
}

it('a Vue ref is rejected, while reactive objects and instances with public fields are stored', async () => {
  const { tab, room } = await setUp();
  for (const name of [ref('Ada'), computed(() => 'Ada')])
    await expect(room.put('k', { name })).rejects.toThrow('Vue ref at value.name');
  await room.put('k', [reactive({ name: ref('Ada') }), new Price()]);
  expect([(await room.get('k'))?.value, tab.warnings]).toEqual([[{ name: 'Ada' }, { cents: 100 }], []]);
});

it('a getter that throws for the instance’s data counts as state only if it reads a private field', async () => {
  class Cart {
    items: string[][] = [];
    get firstName(): string {
      return this.items.reduce((first) => first).join(' ');
    }
  }
  // A compiler turns a private field into a `WeakMap`.
  const hidden = new WeakMap<object, string[]>();
  class CompiledCart {
    owner = 'Ada';
    constructor() {
      hidden.set(this, []);
    }
    get firstName(): string {
      const items = hidden.get(this);
      if (items === undefined) throw new TypeError('Cannot read from private field');
      return items.reduce((first) => first);
    }
  }
  const { room } = await setUp();
  await room.put('k', new Cart());
  await expect(room.put('k', new CompiledCart())).rejects.toThrow('the accessor "firstName"');
  expect((await room.get('k'))?.value).toEqual({ items: [] });
});

it.each<[string, (room: Cluster<Json>) => Promise<unknown>]>([
  ['a put', (room) => room.put('k', [new PrivateName()])],
  ['a transact', (room) => room.transact({ then: [{ put: 'k', value: [new BackedName()] }] })],
  ['an update', (room) => room.update('k', () => [new PrivateName()])],
  ['a presence', (room) => room.presence('p').set([new BackedName()] as never)],
  ['a channel', (room) => Promise.resolve().then(() => room.channel<object>('c').send([new BackedName()]))],
  [
    'an action',
    (room) => withActions(room, { version: 1, actions: { get: () => [new BackedName()] } }).run('get'),
  ],
])('%s is invalid if JSON would omit the state of an instance', async (_, write) => {
  const { room } = await setUp();
  const message: unknown = expect.stringContaining('the accessor "name" of the instance at value[0]');
  await expect(write(room)).rejects.toMatchObject({ code: 'invalid', message });
});

it('a refinement that throws is named as a possible cause', async () => {
  const { room } = await setUp();
  await expect(room.put('link', 'example')).rejects.toThrow('a refinement or transform threw');
});
