import type {
  RecordedCall,
  RecordedMember,
  RecordedMessage,
} from '../../src/lab/counterexample/recording.ts';
import type { Event, StoringNode } from '../search/model.ts';

export type MessageEvent<E = Event> = Extract<E, { kind: 'message' }>;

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
