import type { Destination } from '../../common/go-to.ts';
import { firstPlace, PRESENT, sectionsOf } from './views.ts';

const SIMULATED = 'simulated-';

/** The value of `?view=`. Null: the first screen, whose address has none. */
export function viewName({ isSimulated, place }: Destination): string | null {
  if (isSimulated) return SIMULATED + place;
  return place === firstPlace(false) ? null : place;
}

/** An unknown name leads to the first place, because it may come from another release. */
export function destinationOf(name: string | null): Destination {
  const isSimulated = name?.startsWith(SIMULATED) === true;
  const ids = sectionsOf(isSimulated).map(({ id }) => id);
  if (!isSimulated) ids.push(PRESENT);
  const named = ids.find((place) => viewName({ isSimulated, place }) === name);
  return { isSimulated, place: named ?? firstPlace(isSimulated) };
}
