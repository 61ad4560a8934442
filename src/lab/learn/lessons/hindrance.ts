import { hasEnded, isAway, stateOf, type PageView } from '../../view.ts';
import { LESSON_VOTERS } from './catalog.ts';
import { isOfLesson } from './rule-prefix.ts';
import * as text from '../texts/lessons/hindrance.ts';

/** Why no lesson can begin now, and what the reader can do about it. */
export interface Hindrance {
  readonly text: string;
  /** `tabs`: so many more have to be open. */
  readonly remedy: { readonly tabs: number } | null;
}

/** Null: a lesson can begin. */
export function hindranceOf({ phase, status, nodes, rules, test }: PageView): Hindrance | null {
  const voters = status.members.filter(({ kind }) => kind === 'voter').map(({ name }) => name);
  if (phase === 'starting' || phase === 'joining' || hasEnded(phase))
    return { text: text.noCluster, remedy: null };
  const running = status.members.filter(({ name }) => !isAway(stateOf(nodes, name)));
  if (voters.length < LESSON_VOTERS) return tooFew(running.length);
  if (voters.length > LESSON_VOTERS)
    return {
      text: text.tooMany(voters.length),
      remedy: null,
    };
  if (!voters.includes(status.name ?? '')) return { text: text.noVote(voters), remedy: null };
  if (test !== null && test.report === null) return { text: text.testRuns, remedy: null };
  if (rules.some(isOfLesson)) return { text: text.lessonElsewhere, remedy: null };
  const away = nodes.filter(({ name, state }) => voters.includes(name) && state !== 'running');
  if (away.length > 0) {
    const { length: tabs } = away.filter(({ state }) => state === 'gone');
    return { text: text.away(away), remedy: tabs > 0 ? { tabs } : null };
  }
  if (rules.length > 0) return { text: text.broken, remedy: null };
  return null;
}

function tooFew(running: number): Hindrance {
  const tabs = LESSON_VOTERS - running;
  if (tabs <= 0) return { text: text.votesCome, remedy: null };
  return { text: text.threeTabs, remedy: { tabs } };
}
