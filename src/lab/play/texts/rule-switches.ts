export const aboutStories =
  'Each story shows what goes wrong without a rule. To try it yourself, disable the rule. This starts ' +
  'a new free play run, and shows how to provoke a violation. The run pauses when one happens.';
export const howTo = 'To provoke a violation:';
export const where =
  'Stop when the headline reports the violation. Click a node or a link for its actions, some of which are under More. ' +
  'To put or get at a node, choose it as Your node. Times are simulated, and Details has the speed and the skip buttons.';
export const story = 'Watch the story';
export const inForce = 'Enabled in free play';
export const isOff = '(off)';
