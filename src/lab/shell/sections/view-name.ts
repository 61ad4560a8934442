import type { Destination } from '../../common/go-to.ts';
import { firstPlace, PRESENT, sectionsOf } from './views.ts';

const SIMULATED = 'simulated-';

/** The value of `?view=`, or null for the default section, whose URL omits it. */
export function viewName({ isSimulated, place }: Destination): string | null {
  if (isSimulated) return SIMULATED + place;
  return place === firstPlace(false) ? null : place;
}

/** Falls back to the default section for an unknown name, which may come from another release. */
export function destinationOf(name: string | null): Destination {
  const isSimulated = name?.startsWith(SIMULATED) === true;
  const ids = sectionsOf(isSimulated).map(({ id }) => id);
  if (!isSimulated) ids.push(PRESENT);
  // The timeline has the content of the former Events section.
  const wanted = name?.replace(/events$/, 'timeline') ?? null;
  const named = ids.find((place) => viewName({ isSimulated, place }) === wanted);
  return { isSimulated, place: named ?? firstPlace(isSimulated) };
}
