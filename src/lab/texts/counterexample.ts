export const openLab = 'Open the lab';
export const controls = 'Step controls';
export const toMistake = 'Skip to the mistake';
export const toViolation = 'Skip to the violation';
export const toStart = 'Back to the start';
export const steps = 'Steps';
export const start = 'Start';
export const disks = 'On disk';
export const messages = 'Messages in flight';
export const noMessages = 'None';
export const neverArrives = 'never arrives';
/** Labels a step in the list. */
export const mistake = 'Mistake';
export const unknownMistake =
  'The step of the mistake is unknown, because no result of a rule explains the violation. Look for an edit outside the rules.';

export const cannotOpen = 'This counterexample cannot be opened';
export const searchAgain = 'Run the command again, and open the whole link that it prints.';
export const problems = {
  damaged: 'The link is incomplete or damaged.',
  'too-long': 'The link contains too much data.',
  'other-version': 'The link comes from another version of tabraft.',
};

export function title(invariant: string): string {
  return `Counterexample: ${invariant}`;
}

export function progress(step: number, all: number): string {
  return `Step ${step} of ${all}`;
}

export function route(from: string, to: string): string {
  return `${from} → ${to}`;
}

export function arrivesIn(step: number): string {
  return `arrives in step ${step}`;
}

/** `call` is a rule's name with its arguments. */
export function mistakeInStep(step: number, member: string, call: string): string {
  return `Mistake in step ${step}: ${member} calls ${call}.`;
}

export function mistakeAtStart(member: string, call: string): string {
  return `Mistake while the cluster starts: ${member} calls ${call}.`;
}

export function mistakeAfterCrash(step: number, call: string): string {
  return `Mistake after step ${step}: if all nodes crashed now, the next election would call ${call}.`;
}

export function ruleReturns(edited: string, shipped: string): string {
  return `The edited rule returns ${edited}, but the shipped rule returns ${shipped}.`;
}

export function ruleThrows(error: string, shipped: string): string {
  return `The edited rule throws ${error}, but the shipped rule returns ${shipped}.`;
}
