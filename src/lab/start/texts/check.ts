import { plural } from '../../model/texts/format.ts';

export const about =
  'Clients read and write for ten seconds while members fail. A checker then judges every answer.';
export const needsTabs = 'The test needs three open tabs.';
export const busy = 'A test or a lesson is running. Wait for its end.';
export const run = 'Run the test';
export const healAndRun = 'Heal all and run the test';
export const again = 'Run again';
export const details = 'See the history';
export const moreTests = 'More tests';
export const progress = 'Progress of the test';
export const verdict = 'Verdict';

export const ends = {
  passed: 'Consistent.',
  inconclusive: 'Inconclusive.',
  failed: 'The test failed.',
} as const;

export function passed(operations: number, faults: number): string {
  const under = faults === 0 ? '' : ` under ${plural(faults, 'fault')}`;
  return `In ${plural(operations, 'operation')}${under}, the tabs answered like one server.`;
}
