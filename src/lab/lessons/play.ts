import { LESSONS, type LessonName } from './catalog.ts';
import type { LessonScript } from './run.ts';
import { figure8 } from './scripts/figure-8.ts';
import { leaderDies } from './scripts/leader-dies.ts';
import { lostWrite } from './scripts/lost-write.ts';
import { oneValue } from './scripts/one-value.ts';
import { raftAndAbd } from './scripts/raft-and-abd.ts';
import { staleRead } from './scripts/stale-read.ts';
import { twoLeaders } from './scripts/two-leaders.ts';

/** The code that plays lessons. A page loads it with the first lesson. */
export { whyCannotStart } from './catalog.ts';
export { LessonRun } from './run.ts';

const SCRIPTS: Readonly<Record<LessonName, LessonScript>> = {
  'one-value': oneValue,
  'leader-dies': leaderDies,
  'two-leaders': twoLeaders,
  'lost-write': lostWrite,
  'figure-8': figure8,
  'stale-read': staleRead,
  'raft-and-abd': raftAndAbd,
};

/** Throws if there is no lesson of that name. */
export function findScript(name: string): LessonScript {
  const lesson = LESSONS.find((candidate) => candidate.name === name);
  if (lesson === undefined) throw new TypeError(`There is no lesson "${name}".`);
  return SCRIPTS[lesson.name];
}
