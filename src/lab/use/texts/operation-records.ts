export const reloaded = 'The tab was reloaded before the answer came.';
export const onlyMembers = 'Only a member can be cut off, and this tab is none.';
