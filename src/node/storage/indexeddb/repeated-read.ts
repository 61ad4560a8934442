import { databaseError, unreadable } from '../errors.ts';
import { StorageError } from '../storage.ts';

/** The pause before each repetition of a failed read. */
const PAUSES_MS = [200, 800];

/**
 * Runs `read`, and repeats it if the browser fails it. Browsers give the same error for a damaged value and for a lost
 * connection, so `checkConnection` tells them apart: it must reject if the connection no longer works. Data that stays
 * unreadable on a working connection is corrupt (docs/decisions/storage.md).
 */
export async function repeatedRead<T>(
  read: () => Promise<T>,
  checkConnection: () => Promise<unknown>,
): Promise<T> {
  for (let failures = 0; ; failures += 1) {
    try {
      return await read();
    } catch (error) {
      if (error instanceof StorageError || databaseError(error).kind === 'quota') throw error;
      await checkConnection();
      const pauseMs = PAUSES_MS[failures];
      if (pauseMs === undefined) throw unreadable(error);
      await new Promise((resolve) => setTimeout(resolve, pauseMs));
    }
  }
}
