import * as text from '../../common/texts/views.ts';
/** What the page shows beside the picture of the cluster, and in which view. */

export interface ViewPlace {
  readonly id: string;
  readonly label: string;
}

export interface View extends ViewPlace {
  /** One of them shows at a time. */
  readonly places: readonly [ViewPlace, ...ViewPlace[]];
  /** Loads the components of its places. */
  readonly load: () => Promise<unknown>;
}

/** The place that covers the whole page, for a projector. It belongs to no view. */
export const PRESENT = 'present';

const START: View = {
  id: 'start',
  label: text.start,
  places: [{ id: 'start', label: text.start }],
  load: () => import('../../start/start.ts'),
};

const LEARN: View = {
  id: 'learn',
  label: text.learn,
  places: [{ id: 'lessons', label: text.lessons }],
  load: () => import('../../learn/learn.ts'),
};

/** In the order of the page and of the Tab key. */
export const VIEWS: readonly View[] = [
  START,
  LEARN,
  {
    id: 'use',
    label: text.use,
    places: [{ id: 'data', label: text.data }],
    load: () => import('../../use/use.ts'),
  },
  {
    id: 'inspect',
    label: text.inspect,
    places: [
      { id: 'timeline', label: text.timeline },
      { id: 'logs', label: text.logs },
      { id: 'faults', label: text.faults },
      { id: 'tests', label: text.tests },
      { id: 'curves', label: text.curves },
      { id: 'promises', label: text.promises },
      { id: 'events', label: text.events },
    ],
    load: () => import('../../inspect/inspect.ts'),
  },
  {
    id: 'invite',
    label: text.invite,
    places: [{ id: 'join', label: text.join }],
    load: () => import('../../invite/invite.ts'),
  },
];

/** A simulated cluster has no tour, no other devices to invite, and no tabs to test. */
export const SIMULATED_VIEWS: readonly View[] = VIEWS.filter((view) => view !== START).map((view) =>
  view.id === 'invite'
    ? {
        id: 'play',
        label: text.play,
        places: [
          { id: 'play', label: text.freePlay },
          { id: 'challenges', label: text.challenges },
          { id: 'rules', label: text.whyRules },
        ],
        load: () => Promise.resolve(),
      }
    : { ...view, places: view.places.filter(({ id }) => id !== 'tests') as [ViewPlace] },
);

export function firstPlace(isSimulated: boolean): string {
  return (isSimulated ? LEARN : START).places[0].id;
}

export function viewOf(place: string, views = VIEWS): View {
  return views.find(({ places }) => places.some(({ id }) => id === place)) ?? LEARN;
}
