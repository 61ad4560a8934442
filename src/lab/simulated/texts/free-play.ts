export const nodes = 'Nodes';
export const clients = 'Busy clients';
export const seat = 'You act at';
export const bySeed = 'By the seed';
export const fixed = 'Fixed';
export const switchOn = 'Switch it on';
export const newRun = 'New run';
export const loads = { none: 'None', raft: 'Raft', abd: 'ABD' };

export const share = 'Share this moment';
export const pauseToShare = 'Pause for a link';
export const link = 'Link to this moment';
export const copy = 'Copy';
export const copied = 'Copied.';
export const notCopied = 'The browser did not copy it. Select the link, and copy it yourself.';

export const timers = 'Election timers';
export const aboutTimers =
  'Let a timer run out. Its node first asks whether it would get the votes (pre-vote).';

export function clientAt(name: string): string {
  return `Your client, at ${name}`;
}

export function run(seed: number): string {
  return `Seed ${seed}, trace hash`;
}

export function ruleIsOff(rule: string): string {
  return `This rule is off: ${rule}.`;
}

export function hasMutant(name: string): string {
  return `A rule is off: this run has the bug “${name}”.`;
}

export function timeOut(name: string): string {
  return `Let the timer of ${name} run out`;
}
