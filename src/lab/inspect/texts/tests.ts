export const seed = 'Seed';
export const seedFormat = 'An integer; empty: any';
export const anySeed = 'any';
export const seconds = 'Seconds';
export const steps = 'Steps';
export const options = 'Seed and duration';
export const aboutOptions =
  'The seed fixes the random choices, but not the timing. The duration is that of the random faults.';
export const elsewhere = 'Run it from a terminal or Playwright';
export const command = 'Command';
export const playwright = 'Playwright test';
export const copy = 'Copy';
export const copied = 'Copied.';
export const notCopied = 'The browser did not allow copying. Select the text instead.';

export function copyOf(what: string): string {
  return `Copy: ${what}`;
}

export function countedSteps(count: number): string {
  return `Steps (${count})`;
}

export const run = 'Run test';
export const runOnceMore = 'Run again';
export const healAndRun = 'Heal all and run the test';
export const cancel = 'Cancel test';
export const cancelling = 'cancelling: what was broken is being healed';
export const progress = 'Test progress';

export function progressOf(name: string): string {
  return `Progress of ${name}`;
}

export function mayBeInTheWay(faults: readonly string[]): string {
  return `This may be in the test’s way: ${faults.join('; ')}.`;
}
