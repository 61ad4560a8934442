export const openLab = 'Open the lab';
export const whatHappens = 'What happens';
export const controls = 'Step controls';
export const back = 'Back';
export const next = 'Next';
export const toViolation = 'Skip to the violation';
export const toStart = 'Back to the start';
export const steps = 'Steps';
export const start = 'Start';
export const disks = 'On disk';
export const messages = 'Messages in flight';
export const noMessages = 'None';
export const neverArrives = 'never arrives';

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
