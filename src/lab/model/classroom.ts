import type { BriefEntry } from '../node/contract.ts';
import type { FaultRule, MemberStatus } from './api.ts';
import type { ClientCall, LiveNode, Marks, PageView, StageDetails } from './view.ts';

/** The lesson step that the teacher is viewing. */
export interface LessonScene {
  title: string;
  step: number;
  steps: number;
  text: string;
  shows: StageDetails;
  question: {
    id: string;
    options: string[];
    /** The votes for each option. Null until the teacher continues. */
    tally: number[] | null;
  } | null;
}

/** The current state of the teacher's page, as sent to the students. It has keys and values, but no messages. */
export interface ClassScene {
  type: 'scene';
  leader: string | null;
  members: MemberStatus[];
  nodes: PageView['nodes'];
  rules: FaultRule[];
  live: Omit<LiveNode, 'at' | 'seq'>[];
  entries: BriefEntry[];
  calls: ClientCall[];
  /** The first violation. Absent if there is none. */
  marks?: Omit<Marks, 'at'> | undefined;
  lesson: LessonScene | null;
}

export interface ClassView {
  readonly link: string;
  readonly followers: number;
}

/** The teacher's interface to the class. */
export interface Classroom {
  readonly view: ClassView;
  /** How often each option of the question was chosen. */
  tally(question: string, options: number): number[];
  /** Schedules the scene to be sent to all followers. */
  show(scene: ClassScene): void;
  /**
   * Splits the followers into groups of three, each with its own cluster. Any remaining followers join the last group.
   * Returns the number of groups.
   */
  formGroups(): number;
  close(): void;
}
