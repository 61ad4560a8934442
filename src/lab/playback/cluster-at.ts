import { verdictsAt } from '../model/verdicts.ts';
import { timeOf, type ClientCall, type Picture } from '../model/view.ts';
import { membersOf, type ShownMember } from './members.ts';
import { momentAt } from './moment-at.ts';
import { momentOf, type Moment, type Moments } from './moments.ts';
import type { Playback } from './playback.ts';

/** The cluster at one moment. Views read their facts from here, so that they cannot contradict each other. */
export interface ShownCluster {
  /** The playback position in milliseconds since the epoch, or null for the present. */
  readonly at: number | null;
  readonly moment: Moment;
  readonly members: readonly ShownMember[];
  /** The page's view, without the violations that happened later. */
  readonly picture: Picture;
  /** The client's calls, with the answers that had come by then. */
  readonly calls: readonly ClientCall[];
}

/** The cluster at the playback position, or in the present if there is no playback. */
export function clusterAt(
  view: Picture,
  moments: Moments | null = null,
  playback: Playback | null = null,
): ShownCluster {
  const at = playback === null || playback.mode === 'live' ? null : playback.at;
  const picture = at === null ? view : { ...view, live: verdictsAt(view.live, at) };
  const past = at === null || moments === null ? null : momentAt(moments, at, view.live.events);
  const moment = past ?? momentOf(view, timeOf(view));
  const calls = callsUntil(view.live.calls ?? [], at ?? Infinity);
  return { at, moment, members: membersOf(moment, picture.live.marks), picture, calls };
}

/** The calls that were made by `until`, with the answers that had come by then. */
export function callsUntil(calls: readonly ClientCall[], until: number): ClientCall[] {
  return calls
    .filter(({ askedAt, outdatedAt }) => askedAt <= until && (outdatedAt === undefined || until < outdatedAt))
    .map((call) => ((call.answer?.at ?? 0) > until ? { ...call, answer: null } : call));
}
