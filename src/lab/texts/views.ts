/** The names of the views and their sections. A section's name is also its heading. */

export const start = 'Start';

export const learn = 'Learn';
export const lessons = 'Lessons';

export const use = 'Use';
export const data = 'Data';

export const faults = 'Faults';

export const inspect = 'Inspect';
export const timeline = 'Timeline';
export const logs = 'Logs';
export const tests = 'Tests';
export const curves = 'Metrics';
export const promises = 'Invariants';

export const invite = 'Invite';
export const join = 'Join';

export const play = 'Play';
export const freePlay = 'Free play';
export const challenges = 'Challenges';
export const whyRules = 'Why each rule exists';
