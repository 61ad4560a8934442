/**
 * A counterexample as plain data. The explorer writes it, and the lab draws it without running any of its rules. It
 * arrives in a link, so every string, list and number has a limit.
 */

import * as v from 'valibot';
import { MESSAGE_TYPES } from '../../core/message.ts';
import * as text from '../texts/counterexample.ts';

export const MAX_STEPS = 5000;
const MAX_MEMBERS = 9;
const MAX_MESSAGES = 50_000;
/** Bounds terms and indexes too, because the stage loops over indexes. */
export const MAX_NUMBER = 100_000;
/** The length of a rule's argument or result, as text. */
export const MAX_VALUE_LENGTH = 300;
const MAX_ARGUMENTS = 8;

const Count = v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(MAX_NUMBER));
const Word = v.pipe(v.string(), v.maxLength(40));
const Sentence = v.pipe(v.string(), v.maxLength(10_000));
const listOf = <Item extends v.GenericSchema>(item: Item, maxLength: number) =>
  v.pipe(v.array(item), v.maxLength(maxLength));
const Names = listOf(Word, MAX_MEMBERS);

const EntrySchema = v.object({
  term: Count,
  /** The kind of an internal entry, or the number that a client's write stores. */
  content: v.union([v.picklist(['noop', 'configuration', 'level']), Count]),
});

const RaftMemberSchema = v.object({
  algorithm: v.literal('raft'),
  name: Word,
  /** Describes what the member would restart with. */
  disk: Sentence,
  role: v.picklist(['leader', 'candidate', 'preCandidate', 'follower', 'learner']),
  term: Count,
  votedFor: v.nullable(Word),
  /** The votes that a candidate has collected. */
  granted: Names,
  voters: v.object({ current: Names, outgoing: v.nullable(Names) }),
  /** What a leader knows about the other members' logs. */
  progress: listOf(v.object({ name: Word, matchIndex: Count, nextIndex: Count }), MAX_MEMBERS),
  /** The index of the first entry in `log`. A snapshot covers the earlier ones. */
  first: Count,
  log: listOf(EntrySchema, MAX_STEPS),
  commitIndex: Count,
  /** The disk has the same entries as `log` up to this index. */
  durableIndex: Count,
  /** The last write that the member has applied. */
  value: v.nullable(Count),
});

const TaggedSchema = v.object({
  value: v.nullable(Word),
  counter: Count,
  writer: Word,
  /** Orders a writer's concurrent writes. Links of 0.9.0 lack this field. */
  operation: v.exactOptional(Count),
});

const AbdMemberSchema = v.object({
  algorithm: v.literal('abd'),
  name: Word,
  disk: Sentence,
  isReplica: v.boolean(),
  /** The register on the member's disk. */
  register: v.nullable(TaggedSchema),
  /** The member's newest unfinished operation. */
  operation: v.nullable(
    v.object({
      kind: v.picklist(['read', 'write']),
      queried: Names,
      storing: v.nullable(TaggedSchema),
      stored: Names,
    }),
  ),
});

const MemberSchema = v.variant('algorithm', [RaftMemberSchema, AbdMemberSchema]);

/** Times are step numbers. The first step is 1, and 0 is the state before it. */
const MessageSchema = v.object({
  from: Word,
  to: Word,
  /** Null if the message is between an ABD replica and the Raft log, which the stage does not draw. */
  type: v.nullable(v.picklist(MESSAGE_TYPES)),
  text: Sentence,
  /** The fields from which the stage derives the message's label. */
  facts: v.object({
    term: v.exactOptional(Count),
    prevIndex: v.exactOptional(Count),
    entries: v.exactOptional(Count),
    granted: v.exactOptional(v.boolean()),
  }),
  sentAt: Count,
  /** Empty if the message never arrives. A duplicated message arrives several times. */
  receivedAt: listOf(Count, MAX_STEPS),
});

const CallSchema = v.object({
  at: Word,
  kind: v.picklist(['write', 'read']),
  /** The value that is written, or that the read returns. */
  value: v.nullable(Word),
  askedAt: Count,
  answer: v.nullable(v.object({ outcome: v.picklist(['ok', 'failed', 'unknown']), at: Count })),
});

const Value = v.pipe(v.string(), v.maxLength(MAX_VALUE_LENGTH));

/** A call in which an edited rule differs from the shipped one. */
const RuleCallSchema = v.object({
  rule: Word,
  arguments: listOf(v.object({ name: Word, value: Value }), MAX_ARGUMENTS),
  /** The edited rule's result, or its error if it `throws`. */
  edited: Value,
  throws: v.boolean(),
  shipped: Value,
});

const MistakeSchema = v.object({
  ...RuleCallSchema.entries,
  /** 0 if the call happened while the cluster started. */
  step: Count,
  /** The caller. Null if the call belongs to the election that would follow if all nodes crashed after the step. */
  member: v.nullable(Word),
});

export const RecordingSchema = v.object({
  /** Describes the state before the first step. */
  start: Sentence,
  members: v.pipe(listOf(MemberSchema, MAX_MEMBERS), v.minLength(1)),
  /** A step happens at one node. `member` is its new state, or null if that node is not a member. */
  steps: listOf(v.object({ text: Sentence, member: v.nullable(MemberSchema) }), MAX_STEPS),
  messages: listOf(MessageSchema, MAX_MESSAGES),
  calls: listOf(CallSchema, MAX_STEPS),
  /** The call that the violation depends on, or null if it is unknown. Links of 0.9.0 lack this field. */
  mistake: v.exactOptional(v.nullable(MistakeSchema)),
  /** Holds after the last step. */
  violation: v.object({
    invariant: Word,
    detail: Sentence,
    members: Names,
    index: v.nullable(Count),
    term: v.nullable(Count),
  }),
});

export type Recording = v.InferOutput<typeof RecordingSchema>;
export type RecordedMember = v.InferOutput<typeof MemberSchema>;
export type RaftMember = v.InferOutput<typeof RaftMemberSchema>;
export type AbdMember = v.InferOutput<typeof AbdMemberSchema>;
export type RecordedMessage = v.InferOutput<typeof MessageSchema>;
export type RuleCall = v.InferOutput<typeof RuleCallSchema>;
export type RecordedMistake = v.InferOutput<typeof MistakeSchema>;
export type RecordedCall = v.InferOutput<typeof CallSchema>;

/** The members' states after `step` steps. */
export function membersAfter({ members, steps }: Recording, step: number): RecordedMember[] {
  const past = steps.slice(0, step);
  return members.map((first) => past.findLast(({ member }) => member?.name === first.name)?.member ?? first);
}

/** Describes the call and both of its results, for the page and for the terminal. */
export function describeMistake(mistake: RecordedMistake): [call: string, results: string] {
  const { step, member, rule, edited, shipped } = mistake;
  const call = `${rule}(${mistake.arguments.map(({ name, value }) => `${name} = ${value}`).join(', ')})`;
  const results = mistake.throws ? text.ruleThrows(edited, shipped) : text.ruleReturns(edited, shipped);
  if (member === null) return [text.mistakeAfterCrash(step, call), results];
  return [step === 0 ? text.mistakeAtStart(member, call) : text.mistakeInStep(step, member, call), results];
}
