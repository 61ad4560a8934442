export const seed = 'Seed';
export const seedFormat = 'An integer, or empty for a random seed';
export const anySeed = 'random';
export const seconds = 'Seconds';
export const steps = 'Steps';
export const options = 'Seed and duration';
export const aboutOptions =
  'The seed determines the random choices, but not the timing. The duration applies only to the random faults test, which then continues until every kind of fault has had an effect.';
export const elsewhere = 'Run from a terminal or Playwright';
export const command = 'Command';
export const playwright = 'Playwright test';
export const copy = 'Copy';
export const copied = 'Copied.';
export const notCopied = 'The browser blocked clipboard access. Select the text and copy it manually.';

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
export const cancelling = 'cancelling and healing faults';
export const progress = 'Test progress';

export function progressOf(name: string): string {
  return `Progress of ${name}`;
}

export function mayBeInTheWay(faults: readonly string[]): string {
  return `These faults may interfere with the test: ${faults.join('; ')}.`;
}
