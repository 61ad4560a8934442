import { plural } from '../../model/texts/format.ts';

export { showInTimeline } from '../../common/texts/outcome.ts';

export const hint =
  'Hover over an operation, or use the arrow keys, to see how it was ordered. Select one without a ' +
  'response to see what happened to it.';
export const nothing = 'No operations were checked.';
export const key = 'Key';
export const keyShown = 'Key shown';
export const orders = 'Partial linearizations';
export const orderShown = 'Order shown';
export const pointedAt = 'Selected operation';
export const recorded = 'Trace events for this key';
export const why = 'Why was there no response?';
export const asking = 'Collecting traces from all tabs…';
export const story = 'What happened to it';

export function counted(name: string, operations: number): string {
  return `${name}, ${plural(operations, 'operation')}`;
}

export function order(number: number): string {
  return `longest partial linearization ${number}`;
}
