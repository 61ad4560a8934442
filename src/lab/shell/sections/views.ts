import * as text from '../../texts/views.ts';
import { VIEW_IDS, type ClusterKind, type Section, type ViewId } from './section.ts';
import { SECTIONS, type SectionId } from './sections.ts';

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

export function firstPlace(isSimulated: boolean): SectionId {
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
