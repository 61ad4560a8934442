/** The page replaces `{version}`. */
export const release = 'tabraft {version}';
export const signaling = 'Signaling';
export const offlineUse = 'Offline use';
export const nothingLost = 'Nothing rejected or lost';

export const preparing = 'preparing';
export const ready = 'ready';
export const impossible = 'unavailable';
