import * as text from '../texts/lessons.ts';
import { hasEnded, isAway, stateOf, type PageView } from '../model/view.ts';
import { isOfLesson } from '../model/script-rules.ts';

export interface LessonDescription {
  readonly name: string;
  readonly title: string;
  /** A description of the lesson for the user. */
  readonly about: string;
  /** A reference for further reading. */
  readonly source: string;
  readonly steps: number;
  /** The estimated time to complete the lesson. */
  readonly minutes: number;
  /** The course that the lesson belongs to. Course 2 builds on course 1. */
  readonly course: 1 | 2;
}

/** The number of voters that every lesson requires. */
export const LESSON_VOTERS = 3;

/** All lessons, in the recommended order. Their scripts are in `scripts/`, so that they can be loaded on demand. */
export const LESSONS = [
  {
    name: 'one-value',
    title: text.oneValue,
    about: text.aboutOneValue,
    source: 'Raft, §5.3',
    steps: 4,
    minutes: 3,
    course: 1,
  },
  {
    name: 'leader-dies',
    title: text.leaderDies,
    about: text.aboutLeaderDies,
    source: 'Raft, §5.2',
    steps: 3,
    minutes: 2,
    course: 1,
  },
  {
    name: 'two-leaders',
    title: text.twoLeaders,
    about: text.aboutTwoLeaders,
    source: 'Raft, §5.1, §5.2',
    steps: 3,
    minutes: 3,
    course: 1,
  },
  {
    name: 'lost-write',
    title: text.lostWrite,
    about: text.aboutLostWrite,
    source: 'Raft, §5.3, §5.4',
    steps: 3,
    minutes: 2,
    course: 1,
  },
  {
    name: 'figure-8',
    title: text.figure8,
    about: text.aboutFigure8,
    source: 'Raft, §5.4.2',
    steps: 6,
    minutes: 5,
    course: 2,
  },
  {
    name: 'stale-read',
    title: text.staleRead,
    about: text.aboutStaleRead,
    source: 'Raft, §8',
    steps: 3,
    minutes: 2,
    course: 2,
  },
  {
    name: 'raft-and-abd',
    title: text.raftAndAbd,
    about: text.aboutRaftAndAbd,
    source: 'Attiya, Bar-Noy, Dolev 1995',
    steps: 4,
    minutes: 3,
    course: 2,
  },
] as const satisfies readonly LessonDescription[];

export type LessonName = (typeof LESSONS)[number]['name'];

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
