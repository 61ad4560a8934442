export const addOrEdit = 'Add or edit a rule';
export const kind = 'Kind';
export const chance = 'Probability (%)';
export const atLeast = 'Min delay (ms)';
export const atMost = 'Max delay (ms)';
export const from = 'From (default: any member)';
export const to = 'To (default: any member)';
export const messages = 'Message types (default: all)';
export const add = 'Add rule';
export const change = 'Update rule';

export function editRule(id: string): string {
  return `Edit rule ${id}`;
}

/** Previews a rule's effect, given the description returned by `faultSentence()`. */
export function effect(rule: string): string {
  return `It will ${rule}.`;
}
