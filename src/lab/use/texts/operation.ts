import type { PageOperation, PageOutcome } from '../../model/operation.ts';
import { formatCount, formatValue, plural } from '../../model/texts/format.ts';

/** The operation in a line: `cas x: "1" → "2"`. */
export function describeOperation(operation: PageOperation): string {
  const prefix = 'algorithm' in operation ? `${operation.algorithm} ` : '';
  return `${prefix}${describeRequest(operation)}`;
}

function describeRequest(operation: PageOperation): string {
  switch (operation.kind) {
    case 'get':
      return `get ${operation.key}${operation.consistency === 'local' ? ' (local)' : ''}`;
    case 'put':
      return (
        `put ${operation.key} = ` +
        `${formatValue(operation.value)}${operation.isEphemeral === true ? ', ephemeral' : ''}${operation.isCutOff === true ? ', cut off' : ''}`
      );
    case 'cas':
      return `cas ${operation.key}: ${formatValue(operation.expected)} → ${formatValue(operation.value)}`;
    case 'delete':
      return `delete ${operation.key}`;
    case 'transaction':
      return `transaction of ${plural(operation.instructions.length, 'row')}: ${operation.instructions
        .map(({ op, key, val }) => `${op} ${key} ${formatValue(val)}`)
        .join('; ')}`;
  }
}

/** The details shown after `ok`, `failed` or `unknown`. */
export function describeOutcome(outcome: PageOutcome): string {
  if (outcome.outcome !== 'ok') return outcome.reason;
  if ('revision' in outcome) return `index ${formatCount(outcome.revision)}`;
  return 'index' in outcome
    ? `index ${formatCount(outcome.index)}, term ${formatCount(outcome.term)}`
    : formatValue(outcome.value);
}

/** Formats the tag returned by an ABD write. `writer` is null if it is unknown. */
export function describeTag(counter: number, writer: string | null): string {
  return writer === null ? `tag ${counter}` : `tag ${counter}·${writer}`;
}
