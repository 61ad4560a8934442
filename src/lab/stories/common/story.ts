import type { StageDetails } from '../../model/view.ts';
import type { Cue } from './cues.ts';

/** What a step says. `tell` is true on both sides. A caption says what one side shows when the step has ended. */
export interface StoryWords {
  readonly tell: string;
  /** The caption of the side that keeps the rule. */
  readonly on?: string;
  readonly off?: string;
}

export interface StoryCluster {
  readonly nodes: number;
  readonly learners?: number;
  /** Each entry travels in an append of its own. */
  readonly hasSingleAppends?: true;
}

export interface StoryStep {
  readonly words: StoryWords;
  /** Both sides get the same cues at the same virtual times. */
  readonly cues: readonly Cue[];
  /** The step begins with a new cluster, or at the end of an earlier step. Absent: at the end of the previous one. */
  readonly from?: StoryCluster | StoryStep;
}

interface FirstStep extends StoryStep {
  readonly from: StoryCluster;
  /** The details that any step talks about. The stage shows them throughout the story. */
  readonly shows?: StageDetails;
}

export type Story = readonly [FirstStep, ...StoryStep[]];
