import type { MemberId } from '../../src/core/common/ids.ts';

export const OPERATIONS = [
  'campaign',
  'write',
  'read',
  'timeout',
  'crash',
  'snapshot',
  'change',
  'remove',
  'transfer',
  'duplicate',
] as const;

export type OperationKind = (typeof OPERATIONS)[number];

export interface Topology {
  readonly voters: readonly MemberId[];
  readonly learners: readonly MemberId[];
}

/** Something that happens at one node. */
export type Event<Message = unknown, Action = unknown> = { readonly at: MemberId } & (
  | { readonly kind: 'message'; readonly from: MemberId; readonly message: Message }
  /** The node's oldest pending write becomes durable. */
  | { readonly kind: 'disk' }
  /** The node loses its memory and its pending writes, and restarts. */
  | { readonly kind: 'crash' }
  | { readonly kind: 'action'; readonly action: Action }
);

export interface Output<E, Fact> {
  /** The messages and writes that the node started. */
  readonly events: E[];
  /** What the node did that concerns the invariants. */
  readonly facts: Fact[];
}

/** Thrown by the check of an invariant. */
export class Violation extends Error {
  constructor(
    readonly invariant: string,
    detail: string,
    /** The entry, or the term of the votes, that the lab highlights. */
    readonly about: { readonly index?: number; readonly term?: number } = {},
  ) {
    super(withNames(detail));
  }
}

export interface StoringNode {
  readonly disk: object;
}

/** Connects a core to the search. Nodes and histories are plain data, and contain all state that can change. */
export interface Model<Node extends StoringNode = StoringNode, E = Event, History = object, Fact = unknown> {
  readonly ids: readonly MemberId[];
  /** The events that lead to the start state. Each runs to completion without faults. */
  readonly setup: readonly E[];
  readonly emptyHistory: History;
  /** Whether the setup has led to a working cluster. Otherwise, a search would check nothing. */
  hasStarted(history: History): boolean;
  createNode(id: MemberId): Node;
  /** The ways in which an operation can start at this node. `request` is unique within a run. */
  choices(node: Node, kind: OperationKind, request: number): E[];
  /** Changes the node as the event does. */
  run(node: Node, event: E): Output<E, Fact>;
  /** Adds the fact to the history, and checks it. */
  record(history: History, fact: Fact): void;
  /** Checks what would remain if all nodes crashed now. The disks are in the order of `ids`. */
  checkDisks(disks: readonly Node['disk'][], history: History): void;
  /** Runs the event, and describes it in plain words. */
  narrate(node: Node, event: E): string;
}

/** Every non-empty subset of the members, except `current`. */
export function otherSubsets(members: readonly MemberId[], current: readonly MemberId[]): MemberId[][] {
  const subsets = members.reduce<MemberId[][]>(
    (all, id) => [...all, ...all.map((ids) => [...ids, id])],
    [[]],
  );
  return subsets.filter((ids) => ids.length > 0 && ids.join() !== current.join());
}

/** Turns "preVoteRequest" into "pre-vote request". */
export function wordsOf(name: string): string {
  return name.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`).replace(/^pre /, 'pre-');
}

export function sentence(subject: string, cause: string, results: readonly string[]): string {
  const consequence = results.length === 0 ? '' : ` It ${new Intl.ListFormat('en').format(results)}.`;
  return withNames(`${subject} ${cause}.${consequence}`);
}

/** The codecs require long ids. */
const PADDING = '_'.repeat(15);

export const idOf = (name: string): MemberId => (name + PADDING) as MemberId;
export const withNames = (text: string): string => text.replaceAll(PADDING, '');
