import * as v from 'valibot';
import type {
  TraceViolation,
  FoundViolation,
  TraceInvariant,
} from '../../../instruments/check/traces/trace-invariants.ts';
import type { MemberStatus } from '../../model/api.ts';
import { deviceTime, pageTimeOf } from '../../model/page-time.ts';
import { timeOfViolation } from '../../model/verdicts.ts';
import type { LiveNodesView, Marks } from '../../model/view.ts';
import type { Audit, AuditDeps, Batch } from './audit.ts';
import { STORAGE_KEYS } from '../../../shared/base/storage-keys.ts';
import type { MemberId } from '../../../core/common/ids.ts';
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

const KEY = STORAGE_KEYS.labViolations.key();

const SavedSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({ clusterId: v.string(), violations: ViolationsSchema }),
);

/**
 * The earliest violation of each invariant that any tab has found. Merging is commutative and idempotent, so tabs that
 * exchange their lists agree on the first violation, even after its events have left the traces.
 */
export class FirstViolations {
  /** Earliest first. */
  list: readonly SharedViolation[];

  constructor(
    private readonly storage: Pick<Storage, 'getItem' | 'setItem'>,
    private readonly clusterId: string,
  ) {
    const parsed = v.safeParse(SavedSchema, storage.getItem(KEY));
    this.list = parsed.success && parsed.output.clusterId === clusterId ? parsed.output.violations : [];
  }

  /** Returns true if the list has changed. */
  merge(violations: readonly SharedViolation[]): boolean {
    const sorted = [...this.list, ...violations].sort(compare);
    const firsts = sorted.filter(
      (one) => one === sorted.find(({ invariant }) => invariant === one.invariant),
    );
    if (firsts.every((one) => this.list.includes(one))) return false;
    this.list = firsts;
    this.storage.setItem(KEY, JSON.stringify({ clusterId: this.clusterId, violations: firsts }));
    return true;
  }
}

/** Orders by time. Ties are broken in a way that does not depend on the tab or its locale. */
function compare(one: SharedViolation, other: SharedViolation): number {
  const isAfter = (a: SharedViolation, b: SharedViolation): number =>
    Number(a.invariant + a.text > b.invariant + b.text);
  return timeOfViolation(one) - timeOfViolation(other) || isAfter(one, other) - isAfter(other, one);
}

export interface VerdictDeps extends Omit<AuditDeps, 'voters'> {
  /** The members whose events are needed before an invariant is said to hold. */
  witnesses(): readonly Pick<MemberStatus, 'id' | 'name' | 'kind'>[];
  /** Sends the first violations to all connected tabs. */
  share(violations: readonly SharedViolation[]): void;
}

/**
 * The verdicts on one cluster, from this tab's own checks and from the violations that other tabs have found. They
 * outlive the restarts of this tab's node.
 */
export class ClusterVerdicts {
  /** Loaded on demand, because a hidden page only passes violations on. */
  #audit: Audit | null = null;
  /** How many of the audit's violations have been merged into `firsts`. */
  #merged = 0;

  constructor(
    private readonly firsts: FirstViolations,
    private readonly deps: VerdictDeps,
  ) {}

  async load(): Promise<void> {
    const loaded = await import('./audit.ts');
    this.#audit ??= new loaded.Audit({
      read: (memberId, after) => this.deps.read(memberId, after),
      voters: () => this.deps.witnesses().flatMap(({ id, kind }) => (kind === 'voter' ? id : [])),
      onChange: () => {
        this.#shareFound();
        this.deps.onChange();
      },
    });
  }

  take(memberId: string, batch: Batch): void {
    this.#audit?.take(memberId, batch);
    this.#shareFound();
  }

  /** Call this when the page no longer receives the events of a node, or by default of all nodes. */
  loseSight(memberId?: string): void {
    this.#audit?.loseSight(memberId);
  }

  /** The violations to send to a tab that has just connected. */
  get shared(): readonly SharedViolation[] {
    return this.firsts.list;
  }

  /** Merges violations, and forwards any news, which therefore also reaches tabs that are not connected directly. */
  receive(violations: readonly SharedViolation[]): void {
    if (!this.firsts.merge(violations)) return;
    this.deps.share(this.firsts.list);
    this.deps.onChange();
  }

  get view(): Pick<LiveNodesView, 'verdicts' | 'unchecked' | 'marks'> {
    const audit = this.#audit;
    const firsts = this.firsts.list.map((violation) => this.#inPageTime(violation));
    const witnesses = this.deps.witnesses();
    const unchecked = witnesses.flatMap(({ id, name }) => (audit?.hasChecked(id) === true ? [] : name));
    const verdicts = (audit?.invariants.verdicts() ?? []).map((own) => {
      const first = firsts.find(({ invariant }) => invariant === own.invariant);
      if (first === undefined)
        return unchecked.length > 0 || witnesses.length === 0 ? { ...own, verdict: 'unknown' as const } : own;
      const later = own.violations.filter((violation) => !isSame(violation, first));
      return { ...own, verdict: 'violated' as const, violations: [first, ...later] };
    });
    const [first] = firsts;
    return { verdicts, unchecked, ...(first !== undefined && { marks: marksOf(first) }) };
  }

  #shareFound(): void {
    const found = this.#audit?.invariants.found ?? [];
    if (found.length === this.#merged) return;
    const news = found.slice(this.#merged);
    this.#merged = found.length;
    this.receive(news.map((violation) => retimed(violation, deviceTime)));
  }

  /** Prefers the times of this tab's own finding, because another device's clock may be wrong. */
  #inPageTime(shared: SharedViolation): SharedViolation {
    const own = this.#audit?.invariants.found.find(
      (violation) => violation.invariant === shared.invariant && isSame(violation, shared),
    );
    return own === undefined ? retimed(shared, pageTimeOf) : { ...shared, events: own.events };
  }
}

function retimed(violation: SharedViolation, convert: (time: number) => number): SharedViolation {
  return { ...violation, events: violation.events.map((event) => ({ ...event, time: convert(event.time) })) };
}

/** Whether the same events demonstrate both violations. Their order depends on which event a tab checked first. */
function isSame(one: TraceViolation, other: TraceViolation): boolean {
  return one.events.every(({ node, seq }) =>
    other.events.some((event) => event.node === node && event.seq === seq),
  );
}

function marksOf(violation: SharedViolation): Marks {
  const { name, text, events, index = null, term = null } = violation;
  const members = events.flatMap((event) => event.name ?? []);
  return { invariant: name, detail: text, members, index, term, at: timeOfViolation(violation) };
}
