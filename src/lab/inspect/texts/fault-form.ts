export const addOrEdit = 'Add a rule of your own, or edit one';
export const kind = 'Kind';
export const chance = 'Chance in %';
export const atLeast = 'At least, in ms';
export const atMost = 'At most, in ms';
export const from = 'From; none chosen means anyone';
export const to = 'To; none chosen means anyone';
export const messages = 'Messages; none chosen means all';
export const add = 'Add rule';
export const change = 'Change rule';

export function editRule(id: string): string {
  return `Edit rule ${id}`;
}

/** `rule`: what it does, as `faultSentence` says it. */
export function effect(rule: string): string {
  return `It will ${rule}.`;
}
