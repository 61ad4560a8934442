import { shellOption } from '../../shared/text/shell.mjs';
import { earlyReadOf } from './early-read.ts';
import { formatInitial, withInitialValue } from './formats/initial-value.ts';
import type { HistoryOperation, HistoryProblem, ValidHistory } from './history/history.ts';
import { checkOperations, type CheckOptions, type CheckResult } from './linearizability.ts';

export interface FileVerdict {
  readonly ok: true;
  readonly result: CheckResult;
  /**
   * Describes the initial value that the check used. Absent if the history is JSON and its keys start out missing,
   * which is the default.
   */
  readonly chosen?: string;
  /** Names a convention that the violation depends on, such as the initial value. */
  readonly hint?: string;
}

export type CheckedFile = FileVerdict | HistoryProblem;

/**
 * The initial register value in Knossos's tests. Jepsen uses nil instead, and the file format does not show which
 * convention applies.
 */
const KNOSSOS_INITIAL = '0';
const NIL_HINT =
  'a read of nil means that the key was missing, whereas Knossos accepts it in any state; if its result is unknown, record it as :info';

/**
 * Checks a parsed file. `initial` is the initial value of every key, if the user specified one. Otherwise the format's
 * default applies. If the check fails but would pass with another initial value, the result suggests that value instead
 * of assuming it.
 */
export function checkFile(
  history: ValidHistory,
  options: CheckOptions,
  initial?: string | null,
): CheckedFile {
  const { convention, notation, operations } = history;
  const deadline = options.now() + options.timeLimitMs;
  const checkFrom = (value: string | null, why: string): CheckedFile => {
    const checked = checkBothOrders(history, value, { ...options, timeLimitMs: deadline - options.now() });
    if (!checked.ok || (convention === 'json' && value === null)) return checked;
    const chosen = `each register is initially ${formatInitial(value, notation)}, ${why}`;
    const differsFromKnossos = notation === 'edn' && failsAtNil(checked.result);
    return { ...checked, chosen, ...(differsFromKnossos && { hint: NIL_HINT }) };
  };
  if (initial !== undefined) return checkFrom(initial, 'as --initial states');
  const checked =
    convention === 'porcupine' ? checkFrom('', 'as in Porcupine') : checkFrom(null, 'as in Jepsen');
  const early = checked.ok ? earlyReadOf(checked.result, operations) : null;
  if (!checked.ok || early === null) return checked;

  const other = checkFrom(early.value, 'because the history is not linearizable with nil');
  const isAmbiguous = notation === 'edn' && early.value === KNOSSOS_INITIAL && !early.mayBeDirty;
  if (!other.ok || other.result.verdict !== 'linearizable') return isAmbiguous ? other : checked;
  const shown = formatInitial(early.value, notation);
  const flag = shellOption('--initial', shown);
  const hint = `the verdict depends on the initial value: if each register starts as ${shown}, pass ${flag}`;
  if (!isAmbiguous) return { ...checked, hint };
  const { line, column } = early.operation;
  return { ok: false, line, column, reason: `${hint}, and otherwise --initial nil` };
}

function failsAtNil({ keys }: CheckResult): boolean {
  return keys.some(({ failure }) => failure?.error.f === 'get' && failure.error.output === null);
}

/**
 * Checks the events in file order, and again in time and index order if that differs. Returns an error if the two
 * verdicts contradict each other.
 */
function checkBothOrders(
  { operations, reordered }: ValidHistory,
  initial: string | null,
  options: CheckOptions,
): CheckedFile {
  const deadline = options.now() + options.timeLimitMs;
  const check = (order: readonly HistoryOperation[], limits: CheckOptions): CheckResult => ({
    ...checkOperations(withInitialValue(order, initial), limits),
    operations: order.length,
  });
  const result = check(operations, options);
  if (reordered === undefined || result.verdict === 'unknown') return { ok: true, result };
  const timeLimitMs = deadline - options.now();
  const other = check(reordered.operations, { ...options, timeLimitMs, explainLimitMs: 0 });
  if (other.verdict === result.verdict) return { ok: true, result };
  if (other.verdict === 'unknown') return { ok: true, result: other };
  const { field, place } = reordered;
  const reason = `${field}: the values are out of order, which affects the verdict; sort the events by this field, or remove it`;
  return { ok: false, ...place, reason };
}
