import * as v from 'valibot';
import { REMOTE_METHODS, type Method } from '../../../harness/cluster/endpoint.ts';
import { Id, fragmentOf, parseFragment } from '../../../tab/index.ts';
import { parseFaultRule } from '../../../shared/config/schema.ts';
import type { FaultRule } from '../../../shared/config/fault-rule.ts';
import type { LinkTraffic, NodeAction } from '../../model/api.ts';
import type { BriefEntry, LogSummary, NodeDetail, LiveRole } from '../../node/contract.ts';
import { MAX_CHANGES, MAX_KEY_LENGTH, SHOWN_ENTRIES } from '../../node/shorten.ts';
import { MAX_TIME_MS } from '../../../instruments/trace/events/fields.ts';
import { ViolationsSchema } from '../verdicts/cluster-verdicts.ts';
import { VISIBILITIES } from './visibility.ts';

/** The polling interval while the cluster is active. */
const QUICK_MS = 150;
/** The idle polling interval, as a multiple of `QUICK_MS`. */
const IDLE_ROUNDS = 5;
/** Polling stays fast for this long after activity, because more usually follows. */
const LINGER_MS = 2000;

export interface PaceDeps {
  /** Polls the nodes. `rounds` is the number of fast intervals that this poll covers. */
  ask(rounds: number): void;
  /** Return false to keep polling fast while the cluster is idle. */
  maySlowDown(): boolean;
}

/** Schedules polling: fast while the cluster is active, and slow while it is idle. */
export class Pace {
  #state: 'off' | 'quick' | 'idle' = 'off';
  #timer: ReturnType<typeof setTimeout> | undefined;
  #newsAt = 0;

  constructor(private readonly deps: PaceDeps) {}

  get state(): 'off' | 'quick' | 'idle' {
    return this.#state;
  }

  start(): void {
    this.#newsAt = performance.now();
    this.#round();
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#state = 'off';
  }

  /** Signals activity. If polling was slow, polls immediately. */
  wake(): void {
    this.#newsAt = performance.now();
    if (this.#state === 'idle') this.#round();
  }

  #round(): void {
    const rounds = this.#state === 'idle' ? IDLE_ROUNDS : 1;
    const isIdle = performance.now() - this.#newsAt >= LINGER_MS && this.deps.maySlowDown();
    this.#state = isIdle ? 'idle' : 'quick';
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#round(), isIdle ? IDLE_ROUNDS * QUICK_MS : QUICK_MS);
    this.deps.ask(rounds);
  }
}

/**
 * The lab's additional messages between pages: fault rules, node reports and remote calls to `window.tabraft`. An app's
 * page ignores them.
 */

/** A count, a version or a token. */
const Version = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
/** In milliseconds since the epoch, with a fraction. */
export const Time = v.pipe(v.number(), v.minValue(0), v.maxValue(MAX_TIME_MS));
export const MAX_RULE_ENTRIES = 1024;

const Secret = v.pipe(
  v.string(),
  v.check((secret) => parseFragment(fragmentOf(secret)).kind === 'secret'),
);

export const Rule = v.custom<FaultRule>((input) => parseFaultRule(input).ok, 'expected a fault rule');

/**
 * One entry in the replicated rule map. `rule` is null if it was cleared. In a conflict, the higher version wins, and
 * the higher author id breaks ties.
 */
export const RuleEntrySchema = v.pipe(
  v.object({
    id: v.pipe(v.string(), v.maxLength(64)),
    version: Version,
    author: Id,
    rule: v.nullable(Rule),
  }),
  // The ids must match, because a rule stored under a different id could never be cleared.
  v.check(({ id, rule }) => rule === null || rule.id === id, 'expected the rule’s own id'),
);
export type RuleEntry = v.InferOutput<typeof RuleEntrySchema>;

const ROLES = [
  'follower',
  'candidate',
  'leader',
  'learner',
  'joining',
  'stopped',
] as const satisfies readonly LiveRole[];

export const NODE_STATES = ['running', 'paused', 'stopped'] as const;
/** The `window.tabraft` methods that a page may call remotely. `node.*` methods act on the receiver's node. */
export const CALL_METHODS = [
  ...REMOTE_METHODS,
  'node.pause',
  'node.resume',
  'node.restart',
  'node.crash',
  'node.campaign',
  'node.wipe',
] as const satisfies readonly (Method | `node.${NodeAction}`)[];
export type CallMethod = (typeof CALL_METHODS)[number];
const MAX_ARGUMENTS = 4;
const MAX_LINKS = 128;
export const MAX_PROBLEM_LENGTH = 4096;
/** The maximum length of a trace page, in characters. */
const MAX_PAGE_LENGTH = 256 * 1024;

const LinkTrafficSchema = v.object({
  peer: Id,
  sent: Version,
  received: Version,
  dropped: Version,
  delayed: Version,
  held: Version,
  duplicated: Version,
  reordered: Version,
  lost: Version,
}) satisfies v.GenericSchema<LinkTraffic>;

/** Restricted to short, plain text, because it comes from another page and is displayed next to this page's text. */
const Words = v.pipe(v.string(), v.regex(/^[A-Za-z0-9][A-Za-z0-9 ._+-]{0,23}$/));
/** A page's description of its device. */
const DeviceSchema = v.object({ browser: Words, system: Words });
export type TabDevice = v.InferOutput<typeof DeviceSchema>;

const Short = v.pipe(v.string(), v.maxLength(64));
const CUSTOM_STATUS = {
  instance: Short,
  // Tabs of 2.0.0 send neither.
  workload: v.optional(v.nullable(Short), 'register'),
  methods: v.optional(v.pipe(v.array(Short), v.maxLength(64), v.readonly()), ['get', 'put']),
  hasCas: v.boolean(),
  types: v.pipe(v.array(Short), v.maxLength(64), v.readonly()),
  error: v.nullable(v.pipe(v.string(), v.maxLength(MAX_PROBLEM_LENGTH))),
};

const PageText = v.pipe(v.string(), v.maxLength(MAX_PAGE_LENGTH));
const PAGE_END = { next: v.nullable(Version), newest: v.exactOptional(Version) };

/** The result of a remote call, or null if it returns nothing. */
const AnswerSchema = v.nullable(
  v.union([
    v.object({ outcome: v.literal('ok'), value: v.nullable(v.string()) }),
    v.object({ outcome: v.literal('ok'), index: Version, term: Version }),
    v.object({ outcome: v.literal('ok'), session: Version }),
    v.object({ outcome: v.literal('ok'), ...CUSTOM_STATUS }),
    v.strictObject({ outcome: v.literal('ok') }),
    v.object({ outcome: v.literal('ok'), result: v.unknown() }),
    v.object({ outcome: v.picklist(['failed', 'unknown']), reason: v.string(), code: v.string() }),
    v.object({ ok: v.literal(true), rttMs: v.number() }),
    v.object({ ok: v.literal(false), reason: v.string() }),
    v.object({ lines: PageText, ...PAGE_END }),
    v.object({ blocks: v.array(PageText), ...PAGE_END }),
  ]),
);
export type CallResponse = v.InferOutput<typeof AnswerSchema>;

export const Name = v.pipe(v.string(), v.maxLength(64));
const Index = Version;
const MAX_TERM_RUNS = 64;
const MAX_LINES_LENGTH = 64 * 1024;

const LogSchema = v.object({
  first: Index,
  last: Index,
  snapshotIndex: Index,
  commitIndex: Index,
  seenCommitted: v.optional(Index),
  appliedIndex: Index,
  durableIndex: Index,
  terms: v.pipe(v.array(v.tuple([Index, Index])), v.maxLength(MAX_TERM_RUNS)),
}) satisfies v.GenericSchema<LogSummary>;

const Names = v.pipe(v.array(Name), v.maxLength(MAX_LINKS), v.readonly());
const TAGGED = { value: v.nullable(Name), counter: Index, writer: Name };
const MAX_REGISTERS = 16;

const RegistersSchema = v.object({
  held: v.pipe(v.array(v.object({ key: Name, ...TAGGED })), v.maxLength(MAX_REGISTERS), v.readonly()),
  hasMore: v.boolean(),
  operation: v.nullable(
    v.object({
      kind: v.picklist(['read', 'write']),
      key: Name,
      queried: Names,
      storing: v.nullable(v.object(TAGGED)),
      stored: Names,
      outcome: v.nullable(v.picklist(['ok', 'failed', 'unknown'])),
    }),
  ),
});

const CustomSchema = v.object({
  ...CUSTOM_STATUS,
  file: v.pipe(v.string(), v.maxLength(255)),
  // Tabs of 2.0.0 do not send it.
  state: v.optional(v.pipe(v.record(Short, v.pipe(v.string(), v.maxLength(256))), v.maxEntries(16)), {}),
  held: v.pipe(
    v.array(v.object({ key: Short, value: v.pipe(v.string(), v.maxLength(120)) })),
    v.maxLength(MAX_REGISTERS),
    v.readonly(),
  ),
  hasMore: v.boolean(),
  emptiedBy: v.nullable(v.picklist(['edit', 'voters'])),
});

export const Key = v.pipe(v.string(), v.maxLength(MAX_KEY_LENGTH));
const POSITION = { index: Index, term: Index };
const LastWriteSchema = v.nullable(v.object({ ...POSITION, key: v.nullable(Key) }));
const ChangeSchema = v.object({ op: Name, key: Name, val: v.nullable(Name) });

export const BriefEntrySchema = v.object({
  ...POSITION,
  kind: Name,
  data: v.nullable(v.pipe(v.array(ChangeSchema), v.maxLength(MAX_CHANGES), v.readonly())),
  changedNothing: v.optional(v.literal(true)),
  run: v.optional(v.object({ by: v.picklist(['test', 'lesson']), from: Index })),
}) satisfies v.GenericSchema<unknown, BriefEntry>;

const KnownContentSchema = v.object({ logEnd: v.nullable(v.object(POSITION)), lastWrite: LastWriteSchema });
const ContentSchema = v.object({
  entries: v.pipe(v.array(BriefEntrySchema), v.maxLength(SHOWN_ENTRIES), v.readonly()),
  lastWrite: LastWriteSchema,
});

const DetailSchema = v.object({
  votedFor: v.nullable(Name),
  timer: v.nullable(v.object({ elapsedMs: v.number(), timeoutMs: v.number() })),
  log: LogSchema,
  progress: v.pipe(
    v.array(
      v.object({
        name: Name,
        state: v.picklist(['probe', 'replicate', 'snapshot']),
        matchIndex: Index,
        nextIndex: Index,
      }),
    ),
    v.maxLength(MAX_LINKS),
  ),
  campaign: v.optional(v.object({ isPreVote: v.boolean(), granted: Names })),
  registers: v.optional(RegistersSchema),
  custom: v.optional(CustomSchema),
  copy: v.optional(v.object({ key: Key, value: v.nullable(Name) })),
  restored: v.optional(
    v.object({
      entries: Index,
      registers: Index,
      unapplied: v.optional(v.object({ index: Index, value: v.optional(v.nullable(Name)) })),
    }),
  ),
}) satisfies v.GenericSchema<unknown, NodeDetail>;

const MemberSchema = v.object({ id: Id, name: Name, kind: v.picklist(['voter', 'learner']) });

/** The node state that a page reports. */
export const LiveNodeSchema = {
  role: v.picklist(ROLES),
  term: Version,
  leader: v.nullable(Name),
  detail: DetailSchema,
  members: v.optional(v.pipe(v.array(MemberSchema), v.maxLength(MAX_LINKS), v.readonly())),
};

const LabMessageSchema = v.variant('type', [
  /** The fault rules that the sender knows. The receiver returns `token` once they are in force. */
  v.object({
    type: v.literal('rules'),
    token: Version,
    entries: v.pipe(v.array(RuleEntrySchema), v.maxLength(MAX_RULE_ENTRIES)),
  }),
  v.object({ type: v.literal('rules-ack'), token: Version }),
  /** The first violation of each invariant that the sender knows. */
  v.object({ type: v.literal('violations'), violations: ViolationsSchema }),
  /** Asks the receiver to reload its page. */
  v.object({ type: v.literal('reload') }),
  /** Asks the receiver to join the empty cluster that the sender is about to create. */
  v.object({ type: v.literal('start-over'), secret: Secret }),
  /** Asks for a report. */
  v.object({ type: v.literal('ask') }),
  /** The state and traffic counts of the sender's node. */
  v.object({
    type: v.literal('report'),
    state: v.picklist(NODE_STATES),
    traffic: v.pipe(v.array(LinkTrafficSchema), v.maxLength(MAX_LINKS)),
    /** The consistency test or the lesson that the sender runs. */
    test: v.nullable(v.pipe(v.string(), v.maxLength(64))),
    device: v.nullable(DeviceSchema),
    /** The tab's visibility. */
    sight: v.picklist(VISIBILITIES),
    /** Whether the sender accepts `reload` messages. */
    canReload: v.boolean(),
    /** The paths of the sender's links that are not direct, by member. */
    paths: v.record(Id, v.picklist(['turn', 'server', 'local'])),
    /** The members with a direct WebRTC link to the sender. Null if it lacks WebRTC. */
    direct: v.nullable(v.array(Id)),
  }),
  /** Polls the receiver's node for its state and recent events. */
  v.object({
    type: v.literal('watch'),
    after: Version,
    /** The time of the request on the sender's clock, echoed in the response. */
    askedAt: Time,
    /** The log content that the sender already has. */
    known: KnownContentSchema,
    /** Requests the member list, which the sender's own node may not know. */
    wantsMembers: v.optional(v.boolean()),
    /** Requests the kinds `state` and `log`, which tabs of 2.0.0 reject. */
    wantsModule: v.optional(v.boolean()),
    /** How many fast polling rounds this request covers. It scales the event limit. */
    rounds: v.pipe(Version, v.minValue(1), v.maxValue(IDLE_ROUNDS)),
  }),
  /** The response to `watch`: the node's state, and some of its newest events as JSON lines. */
  v.object({
    type: v.literal('live'),
    ...LiveNodeSchema,
    /** Events after number `after`, up to `last`. */
    lines: v.pipe(v.string(), v.maxLength(MAX_LINES_LENGTH)),
    /** Some changes of the log, term or role did not fit. */
    isCut: v.optional(v.boolean()),
    skipped: Version,
    after: Version,
    last: Version,
    askedAt: Time,
    /** The time of the node's own clock after these events. */
    now: v.nullable(Time),
    /** The new log content. */
    content: ContentSchema,
  }),
  /** Requests a call. The response echoes `token`. */
  v.object({
    type: v.literal('call'),
    token: Version,
    method: v.picklist(CALL_METHODS),
    args: v.pipe(v.array(v.unknown()), v.maxLength(MAX_ARGUMENTS)),
  }),
  v.object({
    type: v.literal('answer'),
    token: Version,
    answer: AnswerSchema,
    /** The error message if the call threw, or null otherwise. */
    problem: v.nullable(v.pipe(v.string(), v.maxLength(MAX_PROBLEM_LENGTH))),
  }),
]);
export type LabMessage = v.InferOutput<typeof LabMessageSchema>;

const TYPES: readonly unknown[] = LabMessageSchema.options.map(({ entries }) => entries.type.literal);

/** Whether this release knows the message's type. Later releases may send others. */
export function isLabMessage(value: object): boolean {
  return 'type' in value && TYPES.includes(value.type);
}

/** Returns null if the value is not a valid lab message. */
export function parseLabMessage(value: object): LabMessage | null {
  const result = v.safeParse(LabMessageSchema, value);
  return result.success ? result.output : null;
}

/** Waits until every listed page has responded. It has a timeout, because a frozen tab never responds. */
export class RollCall {
  /** Resolves at the end with the pages that have not answered. */
  readonly missing: Promise<readonly string[]>;
  readonly #left: Set<string>;
  #end: () => void = () => undefined;

  constructor(pages: readonly string[], timeoutMs: number) {
    this.#left = new Set(pages);
    this.missing = new Promise((resolve) => {
      const timer = setTimeout(() => this.#end(), timeoutMs);
      this.#end = (): void => {
        clearTimeout(timer);
        resolve([...this.#left]);
      };
    });
    if (pages.length === 0) this.#end();
  }

  answered(page: string): void {
    this.#left.delete(page);
    if (this.#left.size === 0) this.#end();
  }
}
