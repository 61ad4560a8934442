/** Detects from the page view which tour steps have been completed. */
import type { LogEntryView, TestReport } from '../model/api.ts';
import { changesOneKey, isKnownOp } from '../../core/kv/ops.ts';
import { scriptOf } from '../../shared/base/script-keys.ts';
import { countOf } from '../consistency/report.ts';
import { RULE_PREFIX } from '../consistency/common/catalog.ts';
import { cellAt } from '../model/cells.ts';
import { isOfLesson } from '../model/rule-prefix.ts';
import { isAway, type LiveNode, type PageView } from '../model/view.ts';

/** The size of the smallest cluster that stays available after losing a member. */
export const TOUR_TABS = 3;

/** The summary of a consistency test that the tour stores. */
export interface EvidenceVerdict {
  readonly end: 'passed' | 'inconclusive' | 'failed';
  /** False if the test ended without a verdict from the linearizability checker. */
  readonly isJudged: boolean;
  readonly operations: number;
  readonly faults: number;
  /** Why the test did not pass. */
  readonly error: string | null;
}

export function hasThreeRunning({ nodes }: Pick<PageView, 'nodes'>): boolean {
  return nodes.filter(({ state }) => state === 'running').length >= TOUR_TABS;
}

/** Counts the members whose tabs are open. A crashed member still has its tab. */
export function openTabsIn({ nodes }: Pick<PageView, 'nodes'>): number {
  return nodes.filter(({ state }) => state === 'stopped' || !isAway(state)).length;
}

/** Whether a user's write was acknowledged or committed. The writes of lessons and tests do not count. */
export function hasUserWrite({ live }: Pick<PageView, 'live'>): boolean {
  const { calls = [], entries = [], nodes } = live;
  return (
    calls.some(({ kind, key, answer }) => kind === 'write' && answer?.outcome === 'ok' && isUserKey(key)) ||
    entries.some((entry) => setsUserKey(entry) && nodes.some((node) => hasCommitted(node, entry))) ||
    nodes.some(hasWrittenRegister)
  );
}

function isUserKey(key: string): boolean {
  return scriptOf(key) === null;
}

function setsUserKey({ kind, data }: LogEntryView): boolean {
  if (kind !== 'transaction' || !Array.isArray(data)) return false;
  const instructions = data as readonly { readonly op: string; readonly key: string }[];
  return instructions.some(({ op, key }) => isKnownOp(op) && changesOneKey({ op }) && isUserKey(key));
}

/** Another entry may have been committed at the same index, so the term must match (§5.3). */
function hasCommitted({ detail: { log } }: LiveNode, { index, term }: LogEntryView): boolean {
  return index <= log.commitIndex && cellAt(log, index).term === term;
}

function hasWrittenRegister({ detail }: LiveNode): boolean {
  const operation = detail.registers?.operation;
  return operation?.kind === 'write' && operation.outcome === 'ok' && isUserKey(operation.key);
}

/** The names of the members that are crashed or paused. */
export function haltedIn({ nodes }: Pick<PageView, 'nodes'>): string[] {
  return nodes.filter(({ state }) => state === 'paused' || state === 'stopped').map(({ name }) => name);
}

/**
 * The members that a test or lesson has crashed or paused. `before` is the result for the previous view. A member stays
 * listed until it runs again, because its recovery may be reported after the test ends.
 */
export function haltedByScript(
  view: Pick<PageView, 'nodes' | 'isScripted'>,
  before: readonly string[],
): string[] {
  return haltedIn(view).filter((name) => view.isScripted === true || before.includes(name));
}

/** Whether a fault injected by the user is active. `byScript` is the result of `haltedByScript`. */
export function hasUserFault(view: Pick<PageView, 'nodes' | 'rules'>, byScript: readonly string[]): boolean {
  return (
    view.rules.some((rule) => !isOfLesson(rule) && !rule.id.startsWith(RULE_PREFIX)) ||
    haltedIn(view).some((name) => !byScript.includes(name))
  );
}

/** Whether this tab is running as the same member as before a reload. `formerId` is null if it was not reloaded. */
export function isBackAfterReload(
  { phase, status }: Pick<PageView, 'phase' | 'status'>,
  formerId: string | null,
): boolean {
  const isMember = status.members.some(({ id }) => id === status.memberId);
  const isRunning = phase === 'ready' || phase === 'alone' || phase === 'no-quorum';
  return isMember && isRunning && status.memberId === formerId;
}

/** Returns null if the test was cancelled or only took measurements. */
export function verdictOf(report: TestReport): EvidenceVerdict | null {
  const isJudged = report.verdict !== null;
  if (report.cancelled === true || (report.passed && !isJudged)) return null;
  const failure = report.inconclusive === true ? 'inconclusive' : 'failed';
  return {
    end: report.passed ? 'passed' : failure,
    isJudged,
    operations: countOf(report),
    faults: Object.values(report.faults).reduce((sum, count) => sum + count, 0),
    error: report.error ?? null,
  };
}
