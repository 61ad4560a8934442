export const playback = 'Playback controls';
export const live = 'Live';
export const freeze = 'Freeze';
export const play = 'Play';
export const back = '‹ step';
export const stepBack = 'Step back';
export const forward = 'step ›';
export const stepForward = 'Step forward';
export const replay = 'Replay election';
export const speed = 'Speed';
export const fullSpeed = 'full speed';
export const moment = 'Playback position';
/** Shown instead of a time while the view is live. */
export const now = 'live';
export const someMember = 'a member';
