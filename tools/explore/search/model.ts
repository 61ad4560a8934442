import type { MemberId } from '../../../src/core/common/ids.ts';

/** A search combines these operations, unless it is given others. */
export const USUAL_OPERATIONS = [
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

/** An operation's position determines its request ids, which printed counterexamples depend on. Add new ones at the end. */
export const OPERATIONS = [
  ...USUAL_OPERATIONS,
  'repeatable',
  'delete',
  'toggle',
  'hurry',
  'busy',
  'tick',
] as const;

export type OperationKind = (typeof OPERATIONS)[number];

/** The request id of a run's operation, given how many of its kind came before. Each kind has blocks of ten ids. */
export function requestIdOf(kind: OperationKind, earlier: number): number {
  const block = OPERATIONS.indexOf(kind) + 20 * Math.floor(earlier / 10);
  return 10 * block + (earlier % 10) + 1;
}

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
  /** Names what kind of event this is. Shrinking a walk replaces an event with another of the same name. */
  labelOf(event: E): string;
  /** Whether the event can be delayed, but not lost. */
  isReliable(event: E): boolean;
  /** Lets time pass without faults until the cluster has recovered. Throws a `Violation` if it does not. */
  heal(cluster: HealingCluster<Node, E>): void;
}

export interface HealingCluster<Node, E> {
  /** In the order of `ids`. */
  readonly nodes: readonly Node[];
  /** Starts the first choice of this operation at the node. */
  perform(node: Node, kind: OperationKind): void;
  /** Delivers events in order until none is left, except for those that `isLost` selects. */
  settle(isLost?: (event: E) => boolean): void;
}

/** Numbers each disk, and each direction of a link. */
export function channelOf({ ids }: Model, event: Event): number {
  const node = ids.indexOf(event.at);
  const source = event.kind === 'message' ? ids.indexOf(event.from) : node;
  return source * ids.length + node;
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

/** Describes what a busy node did, given how many inputs it had queued before and after a step. */
export function describeInbox(before: number, after: number): string[] {
  if (after === before) return [];
  return [after > before ? 'queues this input' : 'handles its queued inputs in the same turn'];
}

export function sentence(subject: string, cause: string, results: readonly string[]): string {
  const consequence = results.length === 0 ? '' : ` It ${new Intl.ListFormat('en').format(results)}.`;
  return withNames(`${subject} ${cause}.${consequence}`);
}

/** The codecs require long ids. */
const PADDING = '_'.repeat(15);

export const idOf = (name: string): MemberId => (name + PADDING) as MemberId;
export const withNames = (text: string): string => text.replaceAll(PADDING, '');
