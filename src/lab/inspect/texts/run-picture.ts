export const moment = 'Time in the run';
export const legend = 'green: succeeded · hollow: pending or failed';
export const hint = 'Click the chart to see the operations at that time and their linearization.';
export const faultList = 'Faults during the run';

/** Each function receives the name of the member that the fault targets. Presets keep their own names. */
export const faults: Readonly<Record<string, (member: string) => string>> = {
  hold: (member) => `Stalled link at ${member}`,
  pause: (member) => `${member} is paused`,
  crash: (member) => `${member} has crashed`,
  restart: (member) => `${member} restarts`,
  campaign: () => 'Forced election',
  scenario: () => 'Scripted faults',
  rule: () => 'A fault rule is active',
  asleep: (member) => `${member} is asleep`,
  closed: (member) => `${member} is offline`,
  replaced: (member) => `${member === '' ? 'this tab' : member} is replaced`,
  'too-few': () => 'Too few tabs are open',
};

export function notOfTest(fault: string): string {
  return `${fault} (external)`;
}

export function lane(member: string): string {
  return `at ${member}`;
}

export function seconds(ms: number): string {
  return `${Number((ms / 1000).toPrecision(ms < 10_000 ? 2 : 3))} s`;
}

/** Screen reader text for a position of the time slider. */
export function atMoment(time: string, faultsOn: readonly string[], answering: readonly string[]): string {
  const answers = answering.length === 0 ? 'No responses' : `Responses from ${answering.join(', ')}`;
  return `${[time, ...faultsOn, answers].join('. ')}.`;
}
