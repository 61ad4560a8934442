export const presets = 'Presets for the selected members';
export const breakNetwork = 'Break the network';
export const aimAt = 'Target';
export const more = 'More presets';
export const what = 'What the presets do';
export const needsMembers = 'too few members';
export const needsOtherChoice = 'select other members';

/** Display names, keyed by the preset's name in `window.tabraft`. */
export const plainNames: Readonly<Record<string, string>> = {
  isolate: 'Isolate one',
  split: 'Partition',
  bridge: 'Bridged halves',
  'one-way': 'One-way loss',
  flaky: 'Lossy',
  slow: 'Slow',
  'majorities-ring': 'Ring of majorities',
  swizzle: 'Rolling stalls',
};
