import * as v from 'valibot';
import { parseFaultRule } from '../../shared/config/schema.ts';
import type { FaultRule } from '../../shared/config/fault-rule.ts';

/** Everything that determines a steered run: its setup and the user's acts. A link encodes this. */

/** The virtual time after which a run ends. It bounds the memory of a run, and the time that a rewind takes. */
export const MAX_RUN_MS = 30 * 60_000;
export const MAX_ACTS = 1000;
export const MAX_TEXT_BYTES = 200;
/** The id prefix of the rules that represent a seed's faults. */
export const SEED_RULE = 'seed:';
export const NODES = { least: 3, most: 9 };

const count = (least: number, most: number) =>
  v.pipe(v.number(), v.integer(), v.minValue(least), v.maxValue(most));
const Count = count(0, Number.MAX_SAFE_INTEGER);
/** Reject lone surrogates, which would be stored as a different character. */
const Text = v.pipe(v.string(), v.maxBytes(MAX_TEXT_BYTES), v.regex(/^\P{Surrogate}*$/u));
const Value = v.nullable(Text);
const TimeoutMs = count(0, 2 ** 31);

const Ms = v.pipe(v.number(), v.minValue(0));
/** The most that `--latency` allows. It bounds the messages in flight. */
const DelayMs = v.pipe(Ms, v.maxValue(60_000));
const Share = v.pipe(v.number(), v.minValue(0), v.maxValue(1));
const Arguments = v.pipe(v.array(v.unknown()), v.readonly());
const Link = v.pipe(v.strictTuple([Text, Text]), v.readonly());

/** The faults and calls of a sweep's run (src/sim/module/run.ts), and the time of its violation. */
const PlanSchema = v.strictObject({
  steps: v.array(
    v.strictObject({
      atMs: Count,
      act: v.variant('kind', [
        v.strictObject({ kind: v.literal('cut'), links: v.pipe(v.array(Link), v.readonly()) }),
        v.strictObject({
          kind: v.literal('noise'),
          loss: Share,
          duplication: Share,
          late: Share,
          lateMs: DelayMs,
        }),
        v.strictObject({ kind: v.picklist(['crash', 'restart', 'pause', 'resume']), member: Text }),
        v.strictObject({ kind: v.literal('heal') }),
        v.strictObject({ kind: v.literal('call'), member: Text, f: Text, args: Arguments }),
      ]),
    }),
  ),
  endMs: Ms,
  violationMs: Count,
});

const SetupSchema = v.variant('kind', [
  /** A cluster without scheduled faults. `load` selects the workload of the simulated clients, if any. */
  v.strictObject({
    kind: v.literal('free'),
    seed: Count,
    nodes: count(NODES.least, NODES.most),
    load: v.picklist(['none', 'raft', 'abd']),
    mutant: v.nullable(Text),
  }),
  /**
   * Raft as in the paper, for stories and challenges: no sessions, no registers, and no timer that fires by itself.
   * Messages and disks take fixed times, an append carries `appendBytes` at most, and a crash loses the write in
   * flight.
   */
  v.strictObject({
    kind: v.literal('plain'),
    /** The name of the story or challenge. */
    name: Text,
    seed: Count,
    nodes: count(1, NODES.most),
    learners: count(0, NODES.most),
    diskMs: count(1, 1000),
    appendBytes: count(1, 65_536),
    mutant: v.nullable(Text),
  }),
  /** One seed of the `sim` command, with its faults. */
  v.strictObject({
    kind: v.literal('seed'),
    seed: Count,
    nodes: v.nullable(v.picklist([3, 5])),
    algorithm: v.picklist(['raft', 'abd', 'coordination']),
    /** Defaults to `lab`. */
    profile: v.optional(v.picklist(['lab', 'room'])),
    mutant: v.nullable(Text),
    /** The numbers of the faults to inject. Defaults to all. */
    keep: v.optional(v.array(Count)),
  }),
  /** The user's module. The script's `hash` identifies it, so a link never holds code. */
  v.strictObject({
    kind: v.literal('module'),
    seed: Count,
    nodes: v.nullable(count(1, 25)),
    latencyMs: v.nullable(DelayMs),
    hasFaults: v.boolean(),
    progressLimitMs: Ms,
    plan: v.nullable(PlanSchema),
    mutant: v.nullable(Text),
  }),
]);

const Rule = v.custom<FaultRule>((rule) => parseFaultRule(rule).ok);
const Instruction = v.strictObject({ op: v.picklist(['ASSERT', 'SET']), key: Text, val: Value });
const NODE_ACTIONS = [
  'pause',
  'resume',
  'crash',
  'restart',
  'campaign',
  'wipe',
  'time-out',
  'snapshot',
] as const;

/** The second element of most acts is the name of a node. */
const ActSchema = v.union([
  v.strictTuple([v.literal('set-rules'), v.array(Rule)]),
  v.strictTuple([v.literal('clear-rules'), v.array(Text)]),
  /** Ends the faults of the seed. */
  v.strictTuple([v.literal('heal')]),
  v.strictTuple([v.picklist(['drop', 'delay']), Count]),
  v.strictTuple([v.picklist(NODE_ACTIONS), Text]),
  /** Sets the extra time that each write to the node's disk takes. */
  v.strictTuple([v.literal('slow-disk'), Text, TimeoutMs]),
  v.strictTuple([v.literal('write'), Text, v.array(Instruction), TimeoutMs]),
  v.strictTuple([v.literal('read'), Text, v.array(Text), TimeoutMs]),
  v.strictTuple([v.literal('local-read'), Text, v.array(Text)]),
  v.strictTuple([v.literal('write-register'), Text, Text, Value, TimeoutMs]),
  v.strictTuple([v.literal('read-register'), Text, Text, TimeoutMs]),
  v.strictTuple([v.picklist(['promote', 'remove', 'transfer']), Text, Text, TimeoutMs]),
  v.strictTuple([v.literal('invoke'), Text, Text, Arguments, TimeoutMs]),
]);

/** The number of events that have run, and the virtual time. Many events can share a millisecond. */
const PositionSchema = v.strictTuple([Count, Ms]);

export const ScriptSchema = v.strictObject({
  setup: SetupSchema,
  steps: v.array(v.strictTuple([PositionSchema, ActSchema])),
  at: PositionSchema,
  /** The trace hash at position `at`, which tells whether this release replays the run identically, or a module's hash. */
  hash: Text,
});

export type Setup = v.InferOutput<typeof SetupSchema>;
export type ModuleSetup = Extract<Setup, { kind: 'module' }>;
export type Act = v.InferOutput<typeof ActSchema>;
export type Position = readonly [events: number, ms: number];
export type Step = readonly [Position, Act];

export interface Script {
  readonly setup: Setup;
  readonly steps: readonly Step[];
  readonly at: Position;
  readonly hash: string;
}

export function isBefore([events, ms]: Position, [otherEvents, otherMs]: Position): boolean {
  return events < otherEvents || (events === otherEvents && ms < otherMs);
}
