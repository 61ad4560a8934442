export const presets = 'Presets for the selected members';
export const breakNetwork = 'Break the network';
export const aimAt = 'Target';
export const more = 'More presets';
export const what = 'What the presets do';
export const needsMembers = 'too few members';
export const needsOtherChoice = 'select other members';

/** What each preset does, in a few words. A preset's only name is the one in `window.tabraft`. */
export const hints: Readonly<Record<string, string>> = {
  isolate: 'no way in or out',
  split: 'two groups',
  bridge: 'halves share a member',
  'one-way': 'loss in one direction',
  flaky: 'drops 20%',
  slow: 'up to 600 ms',
  'majorities-ring': 'majorities differ',
  swizzle: 'stalls in turn',
};
