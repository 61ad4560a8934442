/**
 * Decides which unknown properties have arrived in a write that the callback reads back, because the new key's schema
 * may know them. Repeating the final decision at each read would take quadratic time, so this keeps counts instead. If
 * they cannot show that an object has left its prefix, it counts as a copy until the callback has ended.
 */

import {
  isGone,
  overrides,
  storedIn,
  type Bundle,
  type Prefix,
  type Property,
  type ReadObject,
  type WrittenObject,
  type WrittenValue,
} from './history.ts';
import { keptBy, transfersIn } from './moves.ts';
import { groupBy } from './parts.ts';

/** The unknown properties of each object of a write, by name. */
export type Arrivals = ReadonlyMap<WrittenObject | undefined, ReadonlyMap<string, Property>>;

export class ReadBacks {
  /** How many objects of the current writes keep each read object under its prefix. */
  readonly #keepers = new Map<ReadObject, number>();
  /** The read-back objects that any write under each prefix was made from. Their sources count as kept for good. */
  readonly #traced = new Map<Prefix, Set<WrittenObject>>();

  constructor(private readonly changed: ReadonlySet<string>) {}

  /** Counts a new write (`step` 1), or one that the callback has overwritten (`step` -1). */
  count({ objects, prefix }: WrittenValue, step: 1 | -1): void {
    const traced = this.#traced.get(prefix) ?? new Set();
    this.#traced.set(prefix, traced);
    const links = objects.flatMap(keptBy).map((object) => ({ object, weight: step as number }));
    for (const { object, weight } of links) {
      const { owner, written } = object;
      if (owner.prefix === prefix) this.#keepers.set(object, (this.#keepers.get(object) ?? 0) + weight);
      if (written === undefined || traced.has(written)) continue;
      traced.add(written);
      for (const source of keptBy(written)) links.push({ object: source, weight: Infinity });
    }
  }

  addBundle(bundle: Bundle): void {
    if (bundle.written.origins.some(this.#stays)) this.#keepers.set(bundle, Infinity);
  }

  arrivalsIn(write: WrittenValue): Arrivals {
    const moves = transfersIn(write, this.#stays).filter(({ kind }) => kind === 'move');
    const movesTo = groupBy(moves, ({ object }) => object);
    return new Map(
      write.objects.map((object) => {
        const moved = new Set(movesTo.get(object)?.map(({ origin }) => origin));
        return [
          object,
          arrivedIn(object, (origin) => origin.owner.prefix === write.prefix || moved.has(origin)),
        ];
      }),
    );
  }

  readonly #stays = (object: ReadObject): boolean =>
    !isGone(object.owner, this.changed) || (this.#keepers.get(object) ?? 0) > 0;
}

/** Returns the unknown properties that `object` gets from those of its sources that `passes` accepts. */
export function arrivedIn(
  object: WrittenObject,
  passes: (origin: ReadObject) => boolean,
): Map<string, Property> {
  const arrived = new Map<string, Property>();
  for (const origin of keptBy(object).filter(passes))
    for (const property of [...origin.arrived.values(), ...storedIn(origin)])
      if (!Object.hasOwn(object.part.value, property.name) && !overrides(object, origin, property.name))
        arrived.set(property.name, property);
  return arrived;
}
