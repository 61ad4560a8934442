import * as text from '../../texts/views.ts';
import { VIEW_IDS, type ClusterKind, type Section, type ViewId } from './section.ts';
import { SECTIONS, type SectionId } from './sections.ts';
import type { Destination } from '../../common/go-to.ts';

/** A group of sections with one button in the header. One section is visible at a time. */
export interface View {
  readonly id: ViewId;
  readonly label: string;
  readonly sections: readonly [Section, ...Section[]];
}

/** The id of the full-page presentation mode. It belongs to no view. */
export const PRESENT = 'present';

const LABELS: Readonly<Record<ViewId, string>> = {
  start: text.start,
  learn: text.learn,
  use: text.use,
  faults: text.faults,
  inspect: text.inspect,
  invite: text.invite,
  play: text.play,
};

const REAL_VIEWS = viewsWithSections('real');
const SIMULATED_VIEWS = viewsWithSections('simulated');

function viewsWithSections(kind: ClusterKind): View[] {
  return VIEW_IDS.flatMap((id) => {
    const [first, ...others] = SECTIONS.filter(
      ({ inView, only = kind }: Section) => inView === id && only === kind,
    );
    return first === undefined ? [] : { id, label: LABELS[id], sections: [first, ...others] };
  });
}

export function viewsOf(isSimulated: boolean): readonly View[] {
  return isSimulated ? SIMULATED_VIEWS : REAL_VIEWS;
}

export function sectionsOf(isSimulated: boolean): Section[] {
  return viewsOf(isSimulated).flatMap(({ sections }) => sections);
}

function firstPlace(isSimulated: boolean): SectionId {
  return isSimulated ? 'lessons' : 'start';
}

/** Falls back to the default section for an unknown name, which may come from another release. */
export function sectionNamed(name: string | undefined, isSimulated: boolean): SectionId {
  const isKnown = sectionsOf(isSimulated).some(({ id }) => id === name);
  return isKnown ? (name as SectionId) : firstPlace(isSimulated);
}

/** The view that contains the section, or undefined if this kind of cluster has no such section. */
export function viewOf(section: string, isSimulated: boolean): View | undefined {
  return viewsOf(isSimulated).find(({ sections }) => sections.some(({ id }) => id === section));
}

const SIMULATED = 'simulated-';

/**
 * The value of `?view=`, or null for the default section, whose URL omits it. The value is the section's id, which can
 * differ from its label: *Metrics* is `curves`, and *Invariants* is `promises`.
 */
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
