import { busyAlgorithm } from '../../model/algorithms.ts';
import { isBuiltIn } from '../../../harness/cluster/algorithms.ts';
import type { Algorithm } from '../../model/api.ts';
import { labelsOf, type LabelOf } from '../../common/entry-label.ts';
import { leadersAmong } from '../../playback/members.ts';
import type { Moment } from '../../playback/moments.ts';
import type { ClientCall, Picture, StageDetails } from '../../model/view.ts';
import { figuresOf, placesOf, type Figure, type Place } from '../layout/places.ts';
import { drawnLinks, type DrawnLink } from '../layout/links.ts';
import type { Choice, StageHost } from './choice.ts';
import { namedIn, type Named } from '../../texts/narration.ts';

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

/** What the members' rows are drawn from, on the stage and under Logs. */
export interface RowScene extends Pick<Given, 'picture' | 'isPast'> {
  readonly figures: readonly Figure[];
  readonly algorithm: Algorithm;
  /** The members, entries and other items to highlight. */
  readonly named: Named;
  /** The details that are switched on. */
  readonly shows: Required<StageDetails>;
  /** Whether internal entries and those of tests get columns too. */
  readonly showsEveryEntry: boolean;
  /** The leader of the highest term. */
  readonly leader: Figure | null;
  readonly labelOf: LabelOf;
}

/** The view model that all parts of the stage render. */
export interface StageScene extends Given, RowScene {
  /** One place per member, followed by the empty places. */
  readonly places: readonly Place[];
  readonly links: readonly DrawnLink[];
}

export function sceneOf(given: Given): StageScene {
  const { host, picture, moment, calls, choice } = given;
  const places = placesOf(moment.members, host.seats, host.room);
  const figures = figuresOf(moment, places, picture.live.marks);
  const names = figures.map(({ name }) => name);
  const named = namedIn(host.sentence, names);
  const chosen = host.sentence === '' ? host.algorithm : named.algorithm;
  // A lesson never explains the user's module, even if that served the last call.
  const followed = calls.findLast(({ algorithm }) => host.sentence === '' || isBuiltIn(algorithm));
  const inUse = chosen ?? followed?.algorithm ?? busyAlgorithm(picture.simulated?.setup);
  const details = host.showsDetails && { votes: true, indexes: true, heartbeats: true };
  return {
    ...given,
    ...factsOfRows(picture, figures, { ...host.shows, ...details }),
    places,
    links: drawnLinks(moment, figures),
    algorithm: choice.algorithmFor(inUse),
    named,
    showsEveryEntry: host.showsDetails,
  };
}

/** The part of a scene that follows from the cluster and the wanted details. */
export function factsOfRows(
  picture: Picture,
  figures: readonly Figure[],
  details: StageDetails,
): Pick<RowScene, 'picture' | 'figures' | 'shows' | 'leader' | 'labelOf'> {
  const { marks, entries } = picture.live;
  const votes = details.votes === true || (marks?.term ?? null) !== null;
  const leader = leadersAmong(figures)[0] ?? null;
  return {
    picture,
    figures,
    shows: { ...NO_DETAILS, ...details, votes },
    leader,
    labelOf: labelsOf(entries),
  };
}

/** The content of the members' rows, with the note and heading above them. */
export interface Cells {
  /** One sentence about what the rows show. */
  readonly note: string;
  /** Whether the note or a cell shows a lesson's key. */
  readonly hasLessonKey?: boolean;
  /** The words and symbols to explain below the rows, each with its meaning. */
  readonly signs: readonly (readonly [sign: string, meaning: string])[];
  readonly heading: unknown;
  of(figure: Figure): unknown;
}
