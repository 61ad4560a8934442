/** The page replaces `{version}`. */
export const release = 'tabraft {version}';
export const signaling = 'Signaling';
export const offlineUse = 'Offline use';
export const nothingLost = 'Nothing refused or lost';

export const preparing = 'being prepared';
export const ready = 'ready';
export const impossible = 'not here';
