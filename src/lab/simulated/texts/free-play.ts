export const nodes = 'Nodes';
export const clients = 'Client load';
export const seat = 'Your node';
export const bySeed = 'From the seed';
export const fixed = 'Fixed';
export const switchOn = 'Enable it';
export const newRun = 'New run';
export const loads = { none: 'None', raft: 'Raft', abd: 'ABD' };

export const share = 'Share this moment';
export const pauseToShare = 'Pause to share';
export const link = 'Link to this moment';
export const copy = 'Copy';
export const copied = 'Copied.';
export const notCopied = 'The browser blocked clipboard access. Select the link and copy it manually.';

export const timers = 'Election timers';
export const aboutTimers =
  'Trigger an election timeout. The node first checks whether it could win (pre-vote).';

export const disks = 'Disks';

export function aboutDisks(ms: number): string {
  return `A slow disk takes ${ms} ms longer for each write.`;
}

export function slowDown(name: string): string {
  return `Slow down ${name}`;
}

export function speedUp(name: string): string {
  return `Speed up ${name}`;
}

export function clientAt(name: string): string {
  return `Your client at ${name}`;
}

export function run(seed: number): string {
  return `Seed ${seed}, trace hash`;
}

export function ruleIsOff(rule: string): string {
  return `Disabled rule: ${rule}.`;
}

export function hasMutant(name: string): string {
  return `A rule is disabled: this run has the bug “${name}”.`;
}

export function timeOut(name: string): string {
  return `Trigger an election timeout on ${name}`;
}
