import { plural } from '../../model/texts/format.ts';

export const linearizability = 'linearizability';
export const oneOrder = 'all results match a single real-time order of operations';
export const runTest = 'run a test to check';
export const nothingYet = 'no relevant events yet';
export const showInTimeline = ': show in timeline';

export function judgedBy(nodes: number): string {
  return `based on events from ${plural(nodes, 'node')} while this page was visible`;
}

export function ofTest(name: string): string {
  return `in the last test, ${name}`;
}

export function checked(times: number): string {
  return `checked ${plural(times, 'time')}`;
}

export function event(time: string, node: string, place: string): string {
  return `${time} ${node}, event ${place}`;
}
