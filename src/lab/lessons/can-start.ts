import { hasEnded, isAway, stateOf, type PageView } from '../model/view.ts';
import { LESSON_VOTERS } from './common/catalog.ts';
import { isOfLesson } from '../model/rule-prefix.ts';
import * as text from '../texts/lessons.ts';

/** Returns the reason why a lesson cannot start now, or null if it can. */
export function whyCannotStart({ phase, status, nodes, rules, test }: PageView): string | null {
  const voters = status.members.filter(({ kind }) => kind === 'voter').map(({ name }) => name);
  if (phase === 'starting' || phase === 'joining' || hasEnded(phase)) return text.noCluster;
  const running = status.members.filter(({ name }) => !isAway(stateOf(nodes, name)));
  if (voters.length < LESSON_VOTERS) return running.length < LESSON_VOTERS ? text.threeTabs : text.votesCome;
  if (voters.length > LESSON_VOTERS) return text.tooMany(voters.length);
  if (!voters.includes(status.name ?? '')) return text.noVote(voters);
  if (test?.report === null) return text.testRuns;
  if (rules.some(isOfLesson)) return text.lessonElsewhere;
  const away = nodes.filter(({ name, state }) => voters.includes(name) && state !== 'running');
  if (away.length > 0) return text.away(away);
  return rules.length > 0 ? text.broken : null;
}
