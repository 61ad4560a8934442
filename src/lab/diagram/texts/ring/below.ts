export const isHeld = 'Showing an earlier state.';
export const showPresent = 'Go live';
export const messages = 'Messages';

export const committed = 'committed';
export const pending = 'uncommitted';
export const volatile = 'not on disk';
export const ownEntry = 'internal entry';
export const changedNothing = 'changed nothing';
export const tag = 'Tag: counter·writer. The higher tag wins.';
export const wholeTag = 'Tag: counter·writer·operation. The higher tag wins.';
