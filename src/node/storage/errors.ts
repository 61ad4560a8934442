import { messageOf } from '../../core/common/error-text.ts';
import { isDiskFull } from '../../shared/base/disk-full.ts';
import { StorageError } from './storage.ts';

/** The errors that every kind of store reports. */

/** The error for a replica that cannot be read. It gives no advice, because apps and the lab recover differently. */
export function corrupt(what: string, options?: ErrorOptions): StorageError {
  return new StorageError('corrupt', `This tab’s stored log is damaged (${what}).`, options);
}

/** The error for a read that has failed repeatedly, although the storage is open. */
export function unreadable(cause: unknown): StorageError {
  return corrupt('the browser cannot read a part of it', { cause });
}

export function anotherMembers(): StorageError {
  return new StorageError('corrupt', 'This tab’s storage belongs to another member.');
}

export function deleted(): StorageError {
  const text = 'This tab’s storage has been deleted. Reload the page to join as a new member.';
  return new StorageError('deleted', text);
}

export function ranElsewhere(): StorageError {
  const text = 'Another tab runs this tab’s member now. Reload the page to join as another one.';
  return new StorageError('blocked', text);
}

const TAKEN_AWAY = 'The browser has closed this tab’s storage.';

/** The error for storage that the browser has closed. It gives no advice, because the node restarts automatically. */
export function takenAway(options?: ErrorOptions): StorageError {
  return new StorageError('lost', TAKEN_AWAY, options);
}

/** Whether this is the error from `takenAway`: the browser closed the storage without giving a reason. */
export function isTakenAway({ message }: StorageError): boolean {
  return message === TAKEN_AWAY;
}

export function olderVersion(): StorageError {
  const text = 'This tab’s storage was written by an earlier version of tabraft, which this one cannot read.';
  return new StorageError('older-version', `${text} Wipe the storage to rejoin as a new member.`);
}

export function newerVersion(options?: ErrorOptions): StorageError {
  const text =
    'This tab’s storage was written by a newer version of tabraft. Reload the page, or update the server.';
  return new StorageError('newer-version', text, options);
}

export function noSpace(options?: ErrorOptions): StorageError {
  const text =
    'There is no space left for this tab’s storage. What it has stored is safe. Free some space on this device.';
  return new StorageError('quota', text, options);
}

/**
 * The errors that IndexedDB throws after the browser has closed a connection. Safari closes the connections of
 * background tabs, often with no other sign. Chromium throws the first two, and Safari also `UnknownError`.
 */
const CONNECTION_LOST = ['InvalidStateError', 'AbortError', 'UnknownError'];

/** Like `storageError`, but also recognizes IndexedDB's errors for a closed connection. */
export function databaseError(error: unknown): StorageError {
  const isLost = error instanceof DOMException && CONNECTION_LOST.includes(error.name);
  if (!isLost) return storageError(error);
  return isDiskFull(error) ? noSpace({ cause: error }) : takenAway({ cause: error });
}

/** Turns any error into one with a message for the user. */
export function storageError(error: unknown): StorageError {
  if (error instanceof StorageError) return error;
  const options = { cause: error };
  const name = error instanceof DOMException ? error.name : '';
  if (name === 'VersionError') return newerVersion(options);
  if (name === 'QuotaExceededError') return noSpace(options);
  const text = `This tab’s storage has failed: ${messageOf(error)}. Reload the page.`;
  return new StorageError('io', text, options);
}
