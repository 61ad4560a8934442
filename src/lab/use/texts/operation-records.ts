export const reloaded = 'The tab was reloaded before the response arrived.';
export const onlyMembers = 'This tab cannot be cut off because it is not a member.';
