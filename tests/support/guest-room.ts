import { createHash } from 'node:crypto';

export const HOST = 'host-0123456789abcdef';
export const OTHER_HOST = 'host-fedcba9876543210';
export const GUEST = 'guest-0123456789abcdef';
export const OTHER_GUEST = 'guest-fedcba9876543210';

const key = 'key-0123456789abcdef';
const room = `guests-${createHash('sha256').update(key).digest().toString('base64url', 0, 16)}`;

/** The options for `joinRoom` in a room for guests. */
export const guestRoom = { asGuest: { room }, asHost: { room, key } };
