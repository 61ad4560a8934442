import * as v from 'valibot';
import type { MemberId } from '../../../core/common/ids.ts';
import type { FoundViolation, TraceInvariant } from '../../../instruments/check/traces/trace-invariants.ts';
import { MAX_TIME_MS } from '../../../instruments/trace/events/fields.ts';
import { Id } from '../../../tab/index.ts';

const Count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const Name = v.pipe(v.string(), v.maxLength(64));
const Time = v.pipe(v.number(), v.minValue(0), v.maxValue(MAX_TIME_MS));

const INVARIANTS = [
  'electionSafety',
  'oneVote',
  'logMatching',
  'leaderCompleteness',
  'stateMachineSafety',
  'commitMonotonic',
] as const satisfies readonly TraceInvariant[];
/** What a violation says about the cluster. */
export const ViolationText = v.pipe(v.string(), v.maxLength(512));
const NodeId = v.pipe(
  Id,
  v.transform((id) => id as MemberId),
);

/** A violation whose times are on the device's clock of the tab that found it. */
export type SharedViolation = FoundViolation;

export const ViolationsSchema = v.pipe(
  v.array(
    v.object({
      invariant: v.picklist(INVARIANTS),
      name: Name,
      text: ViolationText,
      events: v.pipe(
        v.array(v.object({ node: NodeId, name: v.nullable(Name), seq: Count, time: Time })),
        v.minLength(1),
        v.maxLength(2),
        v.readonly(),
      ),
      index: v.optional(Count),
      term: v.optional(Count),
    }),
  ),
  v.maxLength(INVARIANTS.length),
  v.readonly(),
) satisfies v.GenericSchema<unknown, readonly SharedViolation[]>;
