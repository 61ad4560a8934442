export { absent } from '../../model/texts/format.ts';

export const transaction = 'Transaction';
export const addRow = 'Add row';
export const run = 'Run transaction';
export const hint = 'Transactions are atomic: if any ASSERT fails, nothing is written.';

export const key = 'key';
export const value = 'value';

export function instructionOf(row: number): string {
  return `Row ${row} instruction`;
}

export function keyOf(row: number): string {
  return `Row ${row} key`;
}

export function valueOf(row: number): string {
  return `Row ${row} value`;
}

export function absentOf(row: number): string {
  return `Row ${row} absent`;
}

export function deleteRow(row: number): string {
  return `Delete row ${row}`;
}
