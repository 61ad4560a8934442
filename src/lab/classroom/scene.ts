import { LESSONS } from '../lessons/catalog.ts';
import { screensOf } from '../lessons/screens.ts';
import type { LessonScene, ClassScene } from '../model/classroom.ts';
import type { BriefEntry } from '../node/contract.ts';
import { MAX_KEY_LENGTH, shortenEntry, shortenValue, SHOWN_ENTRIES } from '../node/shorten.ts';
import type { ClientCall, LessonView, LiveNodesView, PageView, Picture } from '../model/view.ts';
import { MAX_SCENE_CALLS, MAX_SCENE_ENTRIES } from '../real/viewers/messages.ts';

/** A lesson question that the class answers along with the teacher. */
export interface ClassQuestion {
  readonly id: string;
  readonly step: number;
  readonly options: readonly string[];
}

/** The question that the lesson is currently asking, or null if there is none. */
export function questionOf({ name, steps, now }: LessonView): ClassQuestion | null {
  return now.kind === 'asking'
    ? { id: `${name} ${steps.length}`, step: steps.length, options: now.options }
    : null;
}

/** Builds the scene that is sent to the students. `at` is the index of the visible lesson screen. */
export function sceneOf(
  { status, nodes, rules, live, lesson }: PageView,
  at: number,
  question: (ClassQuestion & { readonly tally: readonly number[] }) | null,
): ClassScene {
  return {
    type: 'scene',
    leader: status.leader,
    members: status.members,
    nodes: nodes.map(({ name, state }) => ({ name, state })),
    rules,
    live: live.nodes.map(({ memberId, role, term, leader, detail }) => {
      const { votedFor, log, campaign, copy, restored } = detail;
      const terms = log.terms.map(([first, each]): [number, number] => [first, each]);
      return {
        memberId,
        role,
        term,
        leader,
        detail: { votedFor, timer: null, log: { ...log, terms }, progress: [], campaign, copy, restored },
      };
    }),
    entries: entriesOf(live),
    calls: (live.calls ?? [])
      .filter(({ outdatedAt }) => outdatedAt === undefined)
      .slice(-MAX_SCENE_CALLS)
      .map(shortenCall),
    ...(live.marks && { marks: live.marks }),
    lesson: lesson === null ? null : lessonScene(lesson, at, question),
  };
}

/** Converts a received scene into the picture that a student's page draws. */
export function pictureOf({
  leader,
  members,
  nodes,
  rules,
  live,
  entries,
  calls,
  marks,
}: ClassScene): Picture {
  const reports = live.map((node) => ({ ...node, at: 0, seq: 0 }));
  return {
    status: { leader, members },
    nodes,
    rules,
    live: {
      nodes: reports,
      isObserved: true,
      events: [],
      skipped: 0,
      verdicts: [],
      entries,
      calls,
      ...(marks && { marks }),
    },
  };
}

/** Selects the log entries to send to the students, preferring those nearest to the end of a member's log. */
function entriesOf({ nodes, entries = [] }: LiveNodesView): BriefEntry[] {
  const ends = nodes.map(({ detail }) => detail.log.last);
  const depthOf = (index: number): number => Math.min(...ends.filter((end) => end >= index)) - index;
  return entries
    .map((entry) => ({ entry, depth: depthOf(entry.index) }))
    .filter(({ depth }) => depth < SHOWN_ENTRIES)
    .sort((one, other) => one.depth - other.depth)
    .slice(0, MAX_SCENE_ENTRIES)
    .map(({ entry }) => shortenEntry(entry));
}

function shortenCall(call: ClientCall): ClientCall {
  return { ...call, key: call.key.slice(-MAX_KEY_LENGTH), value: shortenValue(call.value) };
}

function lessonScene(
  lesson: LessonView,
  at: number,
  question: (ClassQuestion & { readonly tally: readonly number[] }) | null,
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
    shows: screen.shows ?? {},
    question: isShown
      ? { id: question.id, options: [...question.options], tally: isAsking ? null : [...question.tally] }
      : null,
  };
}
