export const log = 'log';

export function state(applied: number, committed: number, last: number): string {
  return `Log: applied up to ${applied}, committed up to ${committed}, last entry ${last}`;
}
