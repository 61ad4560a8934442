import type { StageDetails } from '../../model/view.ts';
import type { Cue } from './cues.ts';

/**
 * A step's text. A story runs side by side with its rule on and off. `tell` applies to both sides, and each caption
 * describes one side at the end of the step.
 */
export interface StoryWords {
  readonly tell: string;
  /** The caption for the side with the rule on. */
  readonly on?: string;
  readonly off?: string;
}

export interface StoryCluster {
  readonly nodes: number;
  readonly learners?: number;
  /** Sends each entry in a separate append. */
  readonly hasSingleAppends?: true;
}

export interface StoryStep {
  readonly words: StoryWords;
  /** The step's actions. They run at the same virtual times with the rule on and with it off. */
  readonly cues: readonly Cue[];
  /** Where the step starts: in a new cluster, or after an earlier step. Defaults to the previous step. */
  readonly from?: StoryCluster | StoryStep;
}

interface FirstStep extends StoryStep {
  readonly from: StoryCluster;
  /** The details that any step talks about. The stage shows them throughout the story. */
  readonly shows?: StageDetails;
}

export type Story = readonly [FirstStep, ...StoryStep[]];
