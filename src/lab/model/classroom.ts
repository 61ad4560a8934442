import type { BriefEntry } from '../node/contract.ts';
import type { FaultRule, MemberStatus } from './api.ts';
import type { ClientCall, LiveNode, PageView, StageDetails } from './view.ts';

/** The sentence of the lesson that the teacher looks at. */
export interface LessonScene {
  title: string;
  step: number;
  steps: number;
  text: string;
  /** Teachers of releases before 0.5.0 send none. */
  shows?: StageDetails | undefined;
  question: {
    id: string;
    options: string[];
    /** How often each option was chosen. Null: the teacher has not gone on yet. */
    tally: number[] | null;
  } | null;
}

/** What the teacher's page shows now. */
export interface ClassScene {
  type: 'scene';
  leader: string | null;
  members: MemberStatus[];
  nodes: PageView['nodes'];
  rules: FaultRule[];
  live: Omit<LiveNode, 'at' | 'seq'>[];
  /** Teachers of earlier releases send no entries and no calls. */
  entries?: BriefEntry[] | undefined;
  calls?: ClientCall[] | undefined;
  lesson: LessonScene | null;
}

export interface ClassView {
  readonly link: string;
  readonly followers: number;
}

/** What the teacher's page does with its class. */
export interface Classroom {
  readonly view: ClassView;
  /** How often each option of the question was chosen. */
  tally(question: string, options: number): number[];
  /** Everybody sees this soon. */
  show(scene: ClassScene): void;
  /**
   * Gives each three followers a cluster of their own. One or two who are left over join the last group. Returns how
   * many groups there are.
   */
  formGroups(): number;
  close(): void;
}
