import * as v from 'valibot';
import { describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { createRandom, nextInteger, type Random } from '../../../../../src/core/common/random.ts';
import type { Cluster, LogEvent, Schema } from '../../../../../src/library/index.ts';
import { createTestNetwork } from '../../../../../src/test-kits/index.ts';

const SEEDS = 60;
const KEYS = 3;

interface Item {
  id?: number | undefined;
  n: number;
  list: Item[];
  slot: Item | null;
  /** Its schema rejects unknown properties. */
  strict?: object | undefined;
  /** The schemas do not know it. */
  secret?: number | undefined;
}

const zodItem: z.ZodType<Item> = z.lazy(() =>
  z.object({
    id: z.number().optional(),
    n: z.number(),
    list: z.array(zodItem),
    slot: zodItem.nullable(),
    strict: z.strictObject({ n: z.number() }).optional(),
  }),
);
const valibotItem: v.GenericSchema<Item> = v.lazy(() =>
  v.object({
    id: v.optional(v.number()),
    n: v.number(),
    list: v.array(valibotItem),
    slot: v.nullable(valibotItem),
    strict: v.optional(v.strictObject({ n: v.number() })),
  }),
);

type Step =
  | 'mutate'
  | 'spread'
  | 'reorder'
  | 'swap'
  | 'move'
  | 'copy'
  | 'remove'
  | 'rebuild'
  | 'replace'
  | 'renumber'
  | 'copy-to-strict';

/** A key, an array element or a property that holds an item. */
interface Place {
  readonly item: Item;
  readonly set: (item: Item) => void;
}

function placesIn(items: Item[]): Place[] {
  const below = (item: Item): Place[] => [
    ...placesIn(item.list),
    ...(item.slot === null
      ? []
      : [{ item: item.slot, set: (next: Item) => (item.slot = next) }, ...below(item.slot)]),
  ];
  return items.flatMap((item, at) => [{ item, set: (next: Item) => (items[at] = next) }, ...below(item)]);
}

function isWithin(inner: Item, outer: Item): boolean {
  return placesIn([outer]).some(({ item }) => item === inner);
}

/** Spreads the item, and removes all known properties except `n`. */
function narrowed(item: Item): object {
  const copy = { ...item };
  for (const name of Object.keys(copy)) if (name !== 'n') Reflect.deleteProperty(copy, name);
  return copy;
}

function objectsIn(value: unknown): object[] {
  return typeof value === 'object' && value !== null
    ? [value, ...Object.values(value).flatMap(objectsIn)]
    : [];
}

/** Edits values at random, and tracks the secret of each object. Contents repeat, and so do ids between parents. */
class Model {
  readonly stored: Item[];
  readonly #random: Random;
  readonly #secrets = new Map<Item, number | undefined>();
  #serial = 100;

  constructor(
    private readonly seed: number,
    private readonly secretPercent: number,
  ) {
    this.#random = createRandom(seed);
    this.stored = Array.from({ length: KEYS }, (_, at) => this.#create(at, 2));
  }

  /** Changes `roots` in place, and returns what should then be stored. */
  edit(roots: Item[], steps: readonly Step[]): Item[] {
    const stored = placesIn(this.stored);
    placesIn(roots).forEach(({ item }, at) => this.#secrets.set(item, stored[at]?.item.secret));
    for (let left = 1 + this.#below(10); left > 0; left -= 1)
      this.#apply(this.#pick(steps), this.#pick(placesIn(roots)), this.#pick(placesIn(roots)));
    return roots.map((root) => this.#expected(root));
  }

  #apply(step: Step, { item, set }: Place, other: Place): void {
    const { id, n, list, slot } = item;
    const isApart = !isWithin(item, other.item) && !isWithin(other.item, item);
    const spread = (old: Item): Item => this.#versionOf(old, { ...old, n: this.#below(2) });
    const maybeSpread = (old: Item): Item => (this.#below(2) === 0 ? old : spread(old));
    if (step === 'mutate') item.n += 1;
    else if (step === 'spread') set(spread(item));
    else if (step === 'reorder') item.list = list.toReversed();
    else if (step === 'remove') list.shift();
    else if (step === 'rebuild') set(this.#versionOf(item, { id, n: n + 1, list: [...list], slot }));
    else if (step === 'replace')
      set({ id: id === undefined ? id : (this.#serial += 1), n, list: [], slot: null });
    else if (step === 'renumber')
      item.list = list.slice(1).map((old, at) => this.#versionOf(old, { ...old, id: list[at]?.id }));
    else if (step === 'copy-to-strict') other.item.strict = narrowed(item);
    else if (!isApart) return;
    else if (step === 'move') other.item.list.unshift(...list.splice(0, 1).map(maybeSpread));
    else if (step === 'copy') other.item.list.push(this.#versionOf(item, { ...item, list: [], slot: null }));
    else {
      set(maybeSpread(other.item));
      other.set(maybeSpread(item));
    }
  }

  #versionOf(old: Item, next: Item): Item {
    this.#secrets.set(next, this.#secrets.get(old));
    return next;
  }

  #expected(item: Item): Item {
    const list = item.list.map((each) => this.#expected(each));
    return {
      id: item.id,
      n: item.n,
      list,
      slot: item.slot && this.#expected(item.slot),
      strict: item.strict && structuredClone(item.strict),
      secret: this.#secrets.get(item),
    };
  }

  #create(id: number, depth: number): Item {
    return {
      id: this.seed % 2 === 0 ? id : undefined,
      n: this.#below(2),
      list: Array.from({ length: depth === 0 ? 0 : this.#below(3) }, (_, at) => this.#create(at, depth - 1)),
      slot: depth > 0 && this.#below(2) === 0 ? this.#create(0, depth - 1) : null,
      secret: this.#below(100) < this.secretPercent ? (this.#serial += 1) : undefined,
    };
  }

  #below(limit: number): number {
    return nextInteger(this.#random, 0, limit - 1);
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[this.#below(choices.length)] as T;
  }
}

/** Whether a warning is a failure, is allowed, or also excuses a misplaced property. */
type Warning = 'fails' | 'is-allowed' | 'excuses';

const MOVES: Step[] = ['mutate', 'spread', 'reorder', 'swap', 'move'];

describe.each<[string, Schema<Item>, number]>([
  ['zod', zodItem, 0],
  ['valibot', valibotItem, SEEDS],
])('with %s, each unknown property stays with its object', (_, schema, firstSeed) => {
  it.each<[string, Step[], number, Warning]>([
    ['through mutations, spreads and moves', MOVES, 60, 'fails'],
    ['through copies and removals', [...MOVES, 'copy', 'remove'], 100, 'fails'],
    ['if a strict schema rejects a copy of the object', [...MOVES, 'copy-to-strict'], 100, 'is-allowed'],
    ['when ids are reassigned, unless a warning is logged', ['reorder', 'renumber'], 50, 'excuses'],
    [
      'through rebuilds and replacements, unless a warning is logged',
      [...MOVES, 'copy', 'remove', 'rebuild', 'replace'],
      60,
      'excuses',
    ],
  ])('%s', async (__, steps, secretPercent, warning) => {
    const network = createTestNetwork({ seed: 1 });
    onTestFinished(() => network.close());
    const seeds = Array.from({ length: SEEDS }, (___, at) => firstSeed + at);
    // A schema warns only once, so each seed has its own prefix.
    const schemas = Object.fromEntries(seeds.map((seed) => [`${seed}/`, schema]));
    const warnings: string[] = [];
    const logger = ({ level, type, message }: LogEvent) =>
      level === 'warn' && type === 'notice' && warnings.push(message);
    const options = { app: 'test', signaling: '/signaling', codec: 'json' } as const;
    const newer = await network.openTab().openCluster(options);
    const { invitation } = newer;
    const older = (await network
      .openTab()
      .openCluster({ ...options, invitation, schemas, logger })) as unknown as Cluster<Item>;
    await older.ready();
    let silentSeeds = 0;
    for (const seed of seeds) {
      const prefix = `${seed}/`;
      const model = new Model(seed, secretPercent);
      await newer.transact({ then: model.stored.map((value, at) => ({ put: `${prefix}${at}`, value })) });
      await older.get(prefix);
      warnings.length = 0;
      const { expected, returned } = await older.runTransaction(async (tx) => {
        const roots = (await tx.entries({ prefix })).map(({ value }) => value);
        const result = model.edit(roots, steps);
        roots.forEach((root, at) => tx.put(`${prefix}${at}`, root));
        for (const [at, object] of objectsIn(roots).entries()) if ((seed + at) % 3 > 0) Object.freeze(object);
        return { expected: result, returned: { roots, clone: structuredClone(roots) } };
      });
      expect(returned.roots, `seed ${seed}`).toEqual(returned.clone);
      expect(objectsIn(returned).flatMap((object) => Object.getOwnPropertySymbols(object))).toEqual([]);
      if (warning === 'is-allowed') warnings.length = 0;
      if (warning === 'excuses' && warnings.length > 0) continue;
      silentSeeds += 1;
      const stored = (await newer.entries({ prefix })).map(({ value }) => value);
      expect([stored, warnings], `seed ${seed}`).toEqual([expected, []]);
    }
    expect(silentSeeds).toBeGreaterThan(SEEDS / 4);
  });
});
