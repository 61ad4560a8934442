import { LESSONS } from '../learn/lessons/catalog.ts';
import { screensOf } from '../learn/lessons/screens.ts';
import type { LessonView, PageView } from '../view.ts';
import type { LessonScene, Scene } from './messages.ts';

/** A question of a lesson, which the class answers with the reader. */
export interface Question {
  readonly id: string;
  readonly step: number;
  readonly options: readonly string[];
}

/** The question that the lesson asks now. Null: none. */
export function questionOf({ name, steps, now }: LessonView): Question | null {
  return now.kind === 'asking'
    ? { id: `${name} ${steps.length}`, step: steps.length, options: now.options }
    : null;
}

/** What the class sees of this page. `at`: the screen of the lesson that shows. */
export function sceneOf(
  { status, nodes, rules, live, lesson }: PageView,
  at: number,
  question: (Question & { readonly tally: readonly number[] }) | null,
): Scene {
  return {
    type: 'scene',
    leader: status.leader,
    members: status.members,
    nodes: nodes.map(({ name, state }) => ({ name, state })),
    rules,
    live: live.nodes.map(({ memberId, role, term, leader, detail }) => {
      const { votedFor, log, campaign } = detail;
      const terms = log.terms.map(([first, each]): [number, number] => [first, each]);
      return {
        memberId,
        role,
        term,
        leader,
        detail: { votedFor, timer: null, log: { ...log, terms }, progress: [], campaign },
      };
    }),
    lesson: lesson === null ? null : lessonScene(lesson, at, question),
  };
}

function lessonScene(
  lesson: LessonView,
  at: number,
  question: (Question & { readonly tally: readonly number[] }) | null,
): LessonScene | null {
  const about = LESSONS.find(({ name }) => name === lesson.name);
  const screens = screensOf(lesson);
  const screen = screens[at];
  if (about === undefined || screen === undefined) return null;
  const isAsking = lesson.now.kind === 'asking' && at === screens.length - 1;
  const isShown = question !== null && screen.step === question.step && (isAsking || screen.kind === 'seen');
  return {
    title: about.title,
    step: screen.step,
    steps: about.steps,
    text: screen.text,
    question: isShown
      ? { id: question.id, options: [...question.options], tally: isAsking ? null : [...question.tally] }
      : null,
  };
}
