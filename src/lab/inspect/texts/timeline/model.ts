export const paused = 'paused';
export const asleep = 'asleep';

/** What a fault's band says, by the first part of its rules' ids. */
export const faultNames: Readonly<Record<string, string>> = {
  isolate: 'cut off',
  split: 'split in two',
  bridge: 'only through one',
  'one-way': 'one way only',
  flaky: 'lossy',
  slow: 'slow',
  'majorities-ring': 'no shared majority',
  swizzle: 'clogged',
  hold: 'held back',
  link: 'faulty link',
  'all-links': 'fault on all links',
  'split-vote': 'split vote',
  lesson: 'fault of a lesson',
  story: 'fault of a story',
  test: 'fault of a test',
};

export function rule(id: string): string {
  return `rule “${id}”`;
}
