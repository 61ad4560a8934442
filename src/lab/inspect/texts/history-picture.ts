export { showInTimeline } from '../../common/texts/outcome.ts';

export const hint =
  'Point at a bar, or move through them with the arrow keys, to see why it is where it is. Choose one without an answer to learn what became of it.';
export const nothing = 'No operation was judged.';
export const key = 'Key';
export const keyShown = 'Key shown';
export const orders = 'Orders that explain a part of it';
export const orderShown = 'Order shown';
export const pointedAt = 'The operation pointed at';
export const recorded = 'What the nodes recorded of this key';
export const why = 'Why has it no answer?';
export const asking = 'All tabs are asked what they have recorded…';
export const story = 'What became of it';

export function counted(name: string, operations: number): string {
  return `${name}, ${operations} operations`;
}

export function order(number: number): string {
  return `longest partial order ${number}`;
}
