import { createHmac } from 'node:crypto';

/** Credentials must outlast most tabs, because a connection renews its TURN allocation with the same ones. */
const LIFETIME_SECONDS = 24 * 60 * 60;

/** The credentials for a TURN server. */
export interface TurnCredentials {
  /** The time at which the credentials expire, in seconds since 1970. */
  username: string;
  credential: string;
}

/**
 * Makes credentials that expire after a day, for TURN servers that know the same secret. coturn reads them with the option
 * `use-auth-secret` (draft-uberti-behave-turn-rest).
 *
 * To issue credentials from your own route, call this there, and fetch them in the page's `iceServers` function.
 */
export function createTurnCredentials(secret: string): TurnCredentials {
  // The secret may come from an environment variable that is not set.
  if (typeof secret !== 'string' || secret === '') {
    throw new TypeError('createTurnCredentials: expected the secret of the TURN server');
  }
  const username = String(Math.floor(Date.now() / 1000) + LIFETIME_SECONDS);
  return { username, credential: createHmac('sha1', secret).update(username).digest('base64') };
}
