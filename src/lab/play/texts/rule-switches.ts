export const aboutStories =
  'Each story shows the harm that a rule prevents. To cause the harm yourself, switch the rule off. That starts a new run of free play, which pauses when an invariant breaks.';
export const story = 'Watch the story';
export const inForce = 'On in free play';
export const isOff = '(off)';
