import { plural } from '../../model/texts/format.ts';

export const linearizability = 'linearizability';
export const oneOrder = 'all answers fit one order of the operations';
export const runTest = 'run a test to know';
export const nothingYet = 'nothing to judge by yet';
export const showInTimeline = ': show it in the timeline';

export function judgedBy(nodes: number): string {
  return `by what ${nodes === 1 ? '1 node has' : `${nodes} nodes have`} told while this page looked`;
}

export function ofTest(name: string): string {
  return `of the last test, ${name}`;
}

export function checked(times: number): string {
  return `checked ${plural(times, 'time')}`;
}

export function event(time: string, node: string, place: string): string {
  return `${time} ${node}, event ${place}`;
}
