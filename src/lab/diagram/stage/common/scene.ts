import type { Algorithm } from '../../../model/api.ts';
import { busyAlgorithm } from '../../../common/busy-algorithm.ts';
import { labelsOf, type LabelOf } from '../../../common/entry-label.ts';
import type { Moment } from '../../../playback/moments.ts';
import type { ClientCall, Picture, StageDetails } from '../../../model/view.ts';
import { figuresOf, leadersAmong, type Figure } from '../../layout/figures.ts';
import { drawnLinks, type DrawnLink } from '../../layout/links.ts';
import { placesOf, type Place } from '../../layout/places.ts';
import type { Choice } from './choice.ts';
import type { StageHost } from './host.ts';
import { namedIn, type Named } from '../../texts/ring/named.ts';

const NO_DETAILS: Required<StageDetails> = {
  votes: false,
  voters: false,
  indexes: false,
  heartbeats: false,
  noOps: false,
  wholeTags: false,
  entries: [],
};

interface Given {
  readonly host: StageHost;
  readonly choice: Choice;
  readonly picture: Picture;
  readonly moment: Moment;
  /** The client's calls as of the displayed time. */
  readonly calls: readonly ClientCall[];
  /** True if the stage is frozen at the time of a lesson's sentence, and the cluster has changed since. */
  readonly isHeld: boolean;
  /** Whether the stage shows a past moment. */
  readonly isPast: boolean;
  /** True if the stage is replaying a real cluster's write in slow motion. */
  readonly isSlowed: boolean;
}

/** The view model that all parts of the stage render. */
export interface StageScene extends Given {
  /** One place per member, followed by the empty places. */
  readonly places: readonly Place[];
  readonly figures: readonly Figure[];
  readonly links: readonly DrawnLink[];
  readonly algorithm: Algorithm;
  /** The members, entries and other items that the current story or lesson sentence mentions. */
  readonly named: Named;
  /** The details that are switched on. */
  readonly shows: Required<StageDetails>;
  /** The leader of the highest term. */
  readonly leader: Figure | null;
  readonly labelOf: LabelOf;
}

export function sceneOf(given: Given): StageScene {
  const { host, picture, moment, calls, choice } = given;
  const places = placesOf(moment.members, host.seats, host.room);
  const figures = figuresOf(moment, places, picture.live.marks);
  const names = figures.map(({ name }) => name);
  const named = namedIn(host.sentence, names);
  const shows = { ...NO_DETAILS, ...host.shows };
  const chosen = host.sentence === '' ? host.algorithm : named.algorithm;
  const inUse = chosen ?? calls.at(-1)?.algorithm ?? busyAlgorithm(picture.simulated?.setup);
  return {
    ...given,
    places,
    figures,
    links: drawnLinks(moment, figures),
    algorithm: choice.algorithmFor(inUse),
    named,
    shows: {
      ...shows,
      votes: shows.votes || host.showsDetails || (picture.live.marks?.term ?? null) !== null,
      indexes: shows.indexes || host.showsDetails,
      heartbeats: shows.heartbeats || host.showsDetails,
    },
    leader: leadersAmong(figures)[0] ?? null,
    labelOf: labelsOf(picture.live.entries),
  };
}

/** The calls that were made by `until`, with the answers that had come by then. */
export function callsUntil(calls: readonly ClientCall[], until: number): ClientCall[] {
  return calls
    .filter(({ askedAt }) => askedAt <= until)
    .map((call) => ((call.answer?.at ?? 0) > until ? { ...call, answer: null } : call));
}

/** The content of the members' rows, with the note and heading above them. */
export interface Cells {
  /** One sentence about what the rows show. */
  readonly note: string;
  readonly heading: unknown;
  of(figure: Figure): unknown;
}
