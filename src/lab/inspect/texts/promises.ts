import { plural } from '../../model/texts/format.ts';

const MAX_NAMES = 5;

export const linearizability = 'linearizability';
export const oneOrder = 'all results match a single real-time order of operations';
export const runTest = 'run a test to check';
export const ofCalls = 'in your reads and writes';
export const bySimulator = 'checked by the simulator, which also sees the disks';
export const nothingYet = 'no relevant events yet';
export const showInTimeline = ': show in timeline';
export const basis = 'based on the members’ traces';
export const isPast = 'These verdicts describe the earlier moment that the stage shows.';
export const testIsLater = 'the last test ended later';
export const staysViolated =
  'A violation stays in the cluster’s history. For a new cluster, choose Start over in the menu.';

export function lacksEvents(names: readonly string[]): string {
  const who =
    names.length > MAX_NAMES ? plural(names.length, 'member') : new Intl.ListFormat('en-GB').format(names);
  return `This tab lacks some events of ${who}, so it cannot confirm that an invariant holds.`;
}

export function ofTest(name: string): string {
  return `in the test ${name}`;
}

export function checked(times: number): string {
  return `checked ${plural(times, 'time')}`;
}

export function event(time: string, node: string, place: string): string {
  return `${time} ${node}, event ${place}`;
}
