import { plural } from '../../model/texts/format.ts';

export const about =
  'Clients read and write for ten seconds while members fail. A checker then verifies every result.';
export const needsTabs = 'The test needs three open tabs.';
export const busy = 'Wait for the running test or lesson to finish.';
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
  const under = faults === 0 ? '' : ` and ${plural(faults, 'fault')}`;
  return `The tabs behaved like a single server across ${plural(operations, 'operation')}${under}.`;
}

export function aboutScenarios(names: readonly string[]): string {
  return `The test begins with ${new Intl.ListFormat('en').format(names)}, to provoke your wrong rules.`;
}

export function missed(rules: readonly string[]): string {
  return `This run did not expose the mistake in ${new Intl.ListFormat('en').format(rules)}.`;
}
