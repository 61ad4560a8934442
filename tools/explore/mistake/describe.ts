import { inspect } from 'node:util';
import { messageOf } from '../../../src/core/common/error-text.ts';
import type { MemberId } from '../../../src/core/common/ids.ts';
import { allMembers, electorates, isVoter } from '../../../src/core/raft/configuration.ts';
import type { Configuration } from '../../../src/core/raft/log-entry.ts';
import { MAX_VALUE_LENGTH, type RuleCall } from '../../../src/lab/counterexample/recording.ts';
import { withNames } from '../search/model.ts';
import type { Difference } from './edit.ts';

/** The core passes a whole log, message or leader's state to a rule whose parameter has only these fields. */
const VIEWS = [
  ['lastIndex', 'lastTerm'],
  ['readRound', 'confirmedRound', 'roundReads', 'waitingReads'],
];

/** Turns a call into text. It must run during the call, because the arguments are parts of a node that changes. */
export function describeCall({ rule, parameters, args, edited, shipped }: Difference): RuleCall {
  const [first] = args;
  return {
    rule,
    arguments: parameters.map((name, at) => ({ name, value: textOf(viewOf(args[at], first)) })),
    edited: 'error' in edited ? textOf(messageOf(edited.error)) : resultOf(edited.value, first),
    throws: 'error' in edited,
    shipped: resultOf(shipped, first),
  };
}

/** A map that a rule chooses from its argument is shown by its field's name, because two empty maps look the same. */
function resultOf(value: unknown, first: unknown): string {
  if (!(value instanceof Map) || !isRecord(first)) return textOf(value);
  return Object.keys(first).find((field) => first[field] === value) ?? textOf(value);
}

/** A function always follows a configuration, and is shown as its result for each member. */
function viewOf(value: unknown, first: unknown): unknown {
  if (typeof value === 'function' && isConfiguration(first)) {
    const resultFor = value as (id: MemberId) => unknown;
    return Object.fromEntries(allMembers(first).map(({ id }) => [id, resultFor(id)]));
  }
  if (isConfiguration(value)) {
    const [voters, oldVoters] = electorates(value);
    const learners = value.members.map(({ id }) => id).filter((id) => !isVoter(value, id));
    return { voters, ...(oldVoters && { oldVoters }), ...(learners.length > 0 && { learners }) };
  }
  if (!isRecord(value)) return value;
  const fields = VIEWS.find((each) => each.every((field) => field in value));
  return fields === undefined ? value : Object.fromEntries(fields.map((field) => [field, value[field]]));
}

function textOf(value: unknown): string {
  const text = withNames(inspect(value, { breakLength: Infinity, compact: true, depth: 3 }));
  return text.length > MAX_VALUE_LENGTH ? `${text.slice(0, MAX_VALUE_LENGTH - 1)}…` : text;
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}

function isConfiguration(value: unknown): value is Configuration {
  return isRecord(value) && 'members' in value && 'outgoing' in value;
}
