export const aboutStories =
  'Each story shows what goes wrong without a rule. To try it yourself, disable the rule. This starts ' +
  'a new free play run, which pauses when an invariant is violated.';
export const story = 'Watch the story';
export const inForce = 'Enabled in free play';
export const isOff = '(off)';
