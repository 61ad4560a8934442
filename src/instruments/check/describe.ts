import {
  isOfRegister,
  type HistoryOperation,
  type OperationValue,
  type RegisterCall,
  type StoreOperation,
} from './history/history.ts';
import { casParts } from './history/models.ts';
import type { RequestedChange, StoreCondition } from './history/store-request.ts';

/**
 * Returns a human-readable description of an operation. A register operation's key is omitted if it equals `key`, which
 * the caller already displays.
 */
export function describeOperation(operation: HistoryOperation, key: string): string {
  if (!isOfRegister(operation)) return describeOfStore(operation);
  return operation.key === key
    ? describeOfRegister(operation)
    : `${show(operation.key)}: ${describeOfRegister(operation)}`;
}

export function show(value: OperationValue): string {
  return value === null ? 'nothing' : JSON.stringify(value);
}

function describeOfRegister(operation: RegisterCall): string {
  const { f, input, output, applied, outcome } = operation;
  switch (f) {
    case 'get':
      return outcome === 'ok' ? `get, read ${show(output)}` : `get${doubtOf(operation)}`;
    case 'put':
    case 'append':
      return `${f} ${show(input)}${doubtOf(operation)}`;
    case 'cas': {
      const [expected, next] = casParts(operation);
      return `cas ${show(expected)} to ${show(next)}${outcome === 'ok' && !applied ? ', did not apply' : doubtOf(operation)}`;
    }
  }
}

function describeOfStore(operation: StoreOperation): string {
  const { f, key, input, output, applied, revision, outcome } = operation;
  const isKnown = outcome === 'ok';
  const at = isKnown && revision !== null ? ` at revision ${revision}` : '';
  switch (f) {
    case 'transact': {
      const { if: conditions, then, else: otherwise } = input;
      const values = conditions.flatMap((one) =>
        'value' in one ? `${show(one.key)} ${show(one.value)}` : [],
      );
      const isRead = then.length + otherwise.length === 0 && values.length === conditions.length;
      if (isRead && isKnown && applied) return `read ${values.join(', ') || 'nothing'}${at}`;
      const when = conditions.length === 0 ? '' : `if ${conditions.map(describeCondition).join(' and ')}: `;
      const instead = otherwise.length === 0 ? '' : `, else ${describeChanges(otherwise)}`;
      const response = isKnown ? (applied ? '' : ', did not apply') : doubtOf(operation);
      return `${when}${describeChanges(then)}${instead}${response}${at && `,${at}`}`;
    }
    case 'entries': {
      const read = (output ?? []).map((item) => `${show(item.key)} ${show(item.value)}`).join(', ');
      return `entries ${show(key)}${isKnown ? `, read ${read || 'nothing'}${at}` : doubtOf(operation)}`;
    }
    case 'acquire': {
      const { mode = 'exclusive', steal = false } = input ?? {};
      const how = `${steal ? 'steal' : 'acquire'} ${show(key)}${mode === 'shared' ? ', shared' : ''}`;
      if (!isKnown) return how + doubtOf(operation);
      return applied ? `${how}, token ${output}` : `${how}, not available`;
    }
    case 'release':
    case 'lose':
      return `${f} ${show(key)}, token ${input}${doubtOf(operation)}`;
  }
}

function doubtOf({ outcome }: HistoryOperation): string {
  return outcome === 'info' ? ', outcome unknown' : outcome === 'fail' ? ', failed' : '';
}

function describeCondition(condition: StoreCondition): string {
  if ('lock' in condition) return `${show(condition.lock)} is held with token ${condition.token}`;
  const key = show(condition.key);
  if ('value' in condition) return `${key} is ${show(condition.value)}`;
  return 'revision' in condition
    ? `${key} has revision ${condition.revision}`
    : `${key} has version ${condition.version}`;
}

function describeChanges(changes: readonly RequestedChange[]): string {
  if (changes.length === 0) return 'nothing';
  return changes
    .map((change) =>
      'put' in change ? `put ${show(change.put)} ${show(change.value)}` : `delete ${show(change.delete)}`,
    )
    .join(', ');
}
