import { hasLeader } from '../../../model/algorithms.ts';
import { timeOf, type TimelineSpan } from '../../../model/view.ts';
import { electionIn } from '../../../playback/elections.ts';
import { momentAt } from '../../../playback/moment-at.ts';
import type { StageScene } from '../common/scene.ts';

/** How long after an election the stage offers to replay it. */
const OFFERED_MS = 60_000;

/** The election behind a recent leader change in real tabs, if the page watched it. */
export function recentElection({ host, algorithm }: StageScene): TimelineSpan | null {
  const { view, moments, sentence } = host;
  // A simulation is slow enough to follow, and a lesson has its own replay.
  if (view?.live.isObserved !== true || moments === null || sentence !== '' || !hasLeader(algorithm))
    return null;
  const { events } = view.live;
  const span = electionIn(events, { from: timeOf(view) - OFFERED_MS, to: Infinity });
  if (span === null || span.from < (moments.first ?? Infinity)) return null;
  const { members = [], unobserved = [] } = momentAt(moments, span.from, events) ?? {};
  const voters = members.filter(({ kind }) => kind === 'voter');
  // A sole voter elects itself without any messages.
  return voters.length > 1 && !voters.some(({ id }) => unobserved.includes(id)) ? span : null;
}
