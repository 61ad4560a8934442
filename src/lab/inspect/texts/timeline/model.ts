export const paused = 'paused';
export const asleep = 'asleep';
export const unobserved = 'not observed';

/** Labels for fault bands, keyed by rule id prefix. */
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
