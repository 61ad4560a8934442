import type { Cue } from './cues.ts';

/** What a step says. `tell` is true on both sides. A caption says what one side shows when the step has ended. */
export interface Words {
  readonly tell: string;
  /** The caption of the side that keeps the rule. */
  readonly on?: string;
  readonly off?: string;
}

export interface Cluster {
  readonly nodes: number;
  readonly learners?: number;
  /** Each entry travels in an append of its own. */
  readonly hasSingleAppends?: true;
}

export interface Step {
  readonly words: Words;
  /** Both sides get the same cues at the same virtual times. */
  readonly cues: readonly Cue[];
  /** The step begins with a new cluster, or at the end of an earlier step. Absent: at the end of the previous one. */
  readonly from?: Cluster | Step;
}

/** The first step begins with a cluster. */
export type Story = readonly [Step & { readonly from: Cluster }, ...Step[]];
