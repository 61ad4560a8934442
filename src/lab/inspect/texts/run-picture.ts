export const moment = 'Moment of the run';
export const legend = 'green: answered · hollow: waiting or failed';
export const hint = 'Click a moment to see its operations, and the order that explains them.';
export const faultList = 'Faults of the run';

/** Each gets the name of the member that the fault aims at. */
export const faults: Readonly<Record<string, (member: string) => string>> = {
  isolate: (member) => `${member} is cut off`,
  split: (member) => `${member} is split off`,
  'majorities-ring': () => 'A ring of links',
  bridge: (member) => `Only through ${member}`,
  'one-way': (member) => `One way at ${member}`,
  flaky: () => 'Lossy links',
  slow: () => 'Slow links',
  swizzle: () => 'Links clog in turn',
  hold: (member) => `A link of ${member} stalls`,
  pause: (member) => `${member} is paused`,
  crash: (member) => `${member} has crashed`,
  restart: (member) => `${member} restarts`,
  campaign: () => 'Forced election',
  scenario: () => 'Staged faults',
  rule: () => 'A fault rule is on',
  asleep: (member) => `${member} is asleep`,
  closed: (member) => `${member} is not heard`,
  replaced: (member) => `${member === '' ? 'this tab' : member} is replaced`,
  'too-few': () => 'Too few tabs are open',
};

export function notOfTest(fault: string): string {
  return `${fault} (not by the test)`;
}

export function lane(member: string): string {
  return `at ${member}`;
}

export function seconds(ms: number): string {
  return `${Number((ms / 1000).toPrecision(ms < 10_000 ? 2 : 3))} s`;
}

/** What a screen reader hears at a moment. */
export function atMoment(time: string, faultsOn: readonly string[], answering: readonly string[]): string {
  const answers = answering.length === 0 ? 'No answer' : `Answers at ${answering.join(', ')}`;
  return `${[time, ...faultsOn, answers].join('. ')}.`;
}
