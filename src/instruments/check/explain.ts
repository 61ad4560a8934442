import { plural } from '../../shared/text/plural.ts';
import { describeOperation } from './describe.ts';
import { INITIAL_WRITER } from './formats/initial-value.ts';
import type { HistoryOperation } from './history/history.ts';
import type { CheckResult, KeyResult } from './linearizability.ts';

/** The maximum number of operations in each list of an explanation. */
const MAX_LINES = 5;

/** Names the call that caused a violation, so that the reader can find it. */
type Cite = (operation: HistoryOperation) => string;

/** Indented lines that explain each key that is not linearizable. */
export function explanationOf({ keys }: CheckResult, cite: Cite = citeInFile): string[] {
  return keys.filter(({ verdict }) => verdict !== 'linearizable').flatMap((key) => explain(key, cite));
}

function explain({ key, title, verdict, limit, operations, failure }: KeyResult, cite: Cite): string[] {
  if (limit !== undefined) return [`  ${title}: ${verdict}, because the search ran out of ${limit}`];
  if (failure === null) return [`  ${title}: ${verdict}`];
  const { error, isFirst, prefix, longest } = failure;
  const describe = (operation: HistoryOperation): string => {
    const whole = operations.find(({ id }) => id === operation.id) ?? operation;
    // An operation that was still in progress at the violation has an unknown outcome in `prefix`. Show its final
    // outcome instead, marked as "not returned yet".
    return `${describeOperation(whole, key)}${whole.outcome === operation.outcome ? '' : ' (not returned yet)'}`;
  };
  const lines = (some: readonly HistoryOperation[]): string[] =>
    some.map((operation) => `    ${operation.process}: ${describe(operation)}`);
  const explained = [
    `  ${title}: no valid order exists for the first ${plural(countOf(prefix), 'operation')}, once ${cite(error)} returns:`,
    ...lines([error]),
  ];
  if (!isFirst) explained.push('  an earlier violation may exist: the search for it timed out');
  const [best = []] = longest;
  if (best.length === 0) return explained;
  const missing = prefix.filter((operation) => operation.outcome === 'ok' && !best.includes(operation));
  return [
    ...explained,
    `  the longest partial order has ${countOf(best)} of them, and ends with`,
    ...lines(best.slice(-MAX_LINES)),
    '  these operations do not fit into it:',
    ...lines(missing.slice(0, MAX_LINES)),
    ...(missing.length > MAX_LINES ? [`    and ${missing.length - MAX_LINES} more`] : []),
  ];
}

/** Counts the operations, excluding the writes that the checker inserted to set initial values. */
function countOf(operations: readonly HistoryOperation[]): number {
  return operations.filter(({ process }) => process !== INITIAL_WRITER).length;
}

/**
 * Cites a call by its position in the file. It includes the column, unless that is 1, because events may share a
 * line.
 */
function citeInFile({ line, column }: HistoryOperation): string {
  return column === 1 ? `the call at line ${line}` : `the call at line ${line}, column ${column}`;
}
