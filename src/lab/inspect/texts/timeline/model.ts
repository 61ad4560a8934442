export const paused = 'paused';
export const asleep = 'asleep';

/** What a fault's band says, by the first part of its rules' ids. */
export const faultNames: Readonly<Record<string, string>> = {
  isolate: 'cut off',
  split: 'partition',
  bridge: 'bridge',
  'one-way': 'one-way',
  flaky: 'lossy',
  slow: 'slow',
  'majorities-ring': 'ring of majorities',
  swizzle: 'stalled',
  hold: 'held',
  link: 'faulty link',
  'all-links': 'fault on all links',
  'split-vote': 'split vote',
  lesson: 'lesson fault',
  story: 'story fault',
  test: 'test fault',
};

export function rule(id: string): string {
  return `rule “${id}”`;
}
