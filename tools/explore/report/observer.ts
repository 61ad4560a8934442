import {
  MAX_NUMBER,
  type RecordedCall,
  type RecordedMember,
  type RecordedMessage,
} from '../../../src/lab/counterexample/recording.ts';
import type { Event, StoringNode } from '../search/model.ts';

export type MessageEvent<E = Event> = Extract<E, { kind: 'message' }>;

/** A wrong rule can produce any number, such as -1 or NaN. Returns the nearest one that the lab can draw. */
export function drawable(number: number): number {
  return Math.min(MAX_NUMBER, Math.max(0, Math.floor(number) || 0));
}

/** Translates one protocol's nodes, messages and facts for the report. An instance follows one run. */
export interface Observer<Node = StoringNode, E = Event, Fact = unknown> {
  /** The clients' calls so far. */
  readonly calls: RecordedCall[];
  /** Called after each step, with the node at which it happened. */
  onStep(step: number, node: Node, event: E, facts: readonly Fact[]): void;
  /** Returns null if the node is not a member. */
  memberOf(node: Node): RecordedMember | null;
  messageOf(sender: Node, event: MessageEvent<E>): Pick<RecordedMessage, 'type' | 'text' | 'facts'>;
}
