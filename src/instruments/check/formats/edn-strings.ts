import { TextError } from '../../../shared/text/place.ts';
import { isOfRegister, type HistoryOperation, type RegisterCall } from '../history/history.ts';
import { stringOf } from './edn.ts';

/** Whether the operation is defined only for strings, because it concatenates values or matches key prefixes. */
export function needsStrings({ f }: HistoryOperation): boolean {
  return f === 'append' || f === 'transact' || f === 'entries';
}

/**
 * Converts the operations' values from EDN text to plain strings. EDN text keeps the quotes of "1" to distinguish it
 * from 1, which would break appends. Throws a `TextError` if a value is not a string. Keys must be strings only if the
 * history has a transaction or a range read.
 */
export function withPlainStrings(operations: readonly HistoryOperation[]): HistoryOperation[] {
  const hasStringKeys =
    operations.some(({ f }) => f === 'transact' || f === 'entries') ||
    operations.filter(isOfRegister).every(({ key }) => stringOf(key) !== null);
  return operations.map((operation) => {
    if (!isOfRegister(operation)) return operation;
    const { key, input, output } = operation;
    const plain = (text: string | null): string | null =>
      text === null ? null : expectString(':value', text, operation);
    return {
      ...operation,
      key: hasStringKeys ? expectString(':key', key, operation) : key,
      input: input === null || typeof input === 'string' ? plain(input) : [plain(input[0]), plain(input[1])],
      output: plain(output),
    };
  });
}

function expectString(field: string, text: string, { line, column }: RegisterCall): string {
  const string = stringOf(text);
  if (string !== null) return string;
  throw new TextError(
    { line, column },
    `${field}: expected a string in a history with :append, :transact or :entries, received ${text}`,
  );
}
