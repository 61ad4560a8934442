export const presets = 'Presets, for the members ticked here';
export const breakNetwork = 'Break the network';
export const aimAt = 'Aim at';
export const more = 'More presets';
export const what = 'What the presets do';
export const needsMembers = 'too few members run';
export const needsOtherChoice = 'tick other members';

/** By the preset's name in `window.tabraft`. */
export const plainNames: Readonly<Record<string, string>> = {
  isolate: 'Cut one off',
  split: 'Split in two',
  bridge: 'Only through one',
  'one-way': 'One way only',
  flaky: 'Lossy',
  slow: 'Slow',
  'majorities-ring': 'No shared majority',
  swizzle: 'Clog one by one',
};
