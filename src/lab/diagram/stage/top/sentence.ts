import { NEWS_MS } from '../../../model/news.ts';
import type { Moments } from '../../../playback/moments.ts';
import type { Figure } from '../../layout/figures.ts';
import type { Summary } from '../../findings/summary.ts';
import * as text from '../../../texts/narration.ts';

export interface Sentence {
  readonly head: string;
  readonly tail: string;
}

/** Whether the members still had to recover `NEWS_MS` before `at`, as far as this page knows. */
export function isRecoveryNews(moments: Moments | null, at: number, members: number): boolean {
  const earlier = moments?.before(at - NEWS_MS) ?? null;
  if (earlier === null) return false;
  const restored = earlier.nodes.filter(
    ({ role, detail }) => role !== 'stopped' && detail.restored !== undefined,
  );
  return earlier.at > at - NEWS_MS || restored.length < members;
}

/** Converts a summary to a sentence. `self` is the id of this tab's member. */
export function sentenceFor(
  summary: Summary,
  figures: readonly Figure[],
  self: string | null,
  isNews: boolean,
): Sentence {
  const { lead, outlook, awaited, learners } = summary;
  const damage = text.damage(summary.damage);
  const aboutLearners =
    outlook.kind === 'no-majority' || outlook.kind === 'running' ? text.learnersDoNotVote(learners) : '';
  const restored = figures.filter(
    ({ state, live }) => state === 'running' && live?.detail.restored !== undefined,
  );
  if (awaited !== null) {
    const waits = joined(text.writesWait(awaited), aboutLearners);
    const own = restored.find(({ id }) => id === self);
    if (own !== undefined) return { head: text.isBack(own.name), tail: joined(damage, waits) };
    return { head: joined(damage, lead.kind === 'nobody' ? '' : text.lead(lead)), tail: waits };
  }
  // The page cannot tell whether a user's module has recovered its data.
  const areAllBack =
    lead.kind !== 'unknown' &&
    isNews &&
    figures.length > 1 &&
    restored.length === figures.length &&
    damage === '';
  return {
    head: joined(areAllBack ? text.allAreBack : damage, text.lead(lead)),
    tail: joined(text.outlook(outlook), aboutLearners),
  };
}

function joined(first: string, second: string): string {
  return `${first} ${second}`.trim();
}
