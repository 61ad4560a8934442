/** Each of these follows the sign or the word that it explains. */
export const lessonKey = 'the lesson’s own key, not yours';
export const folded = 'folded entries';
export const term = 'Term:';
export const aboutTerm = 'one leader’s time in office';
export const aboutAbd = 'has no log. Its keys are separate from Raft’s.';
