import { messageOf } from '../../core/common/error-text.ts';
import { noSpace, storageError, takenAway } from './errors.ts';

/**
 * Helpers for the origin private file system (OPFS), which holds logs and traces. Only one worker at a time can open a
 * file.
 */

/** How long to wait for a file: a worker that was just killed may still hold it. */
const MAX_WAIT_MS = 3000;
const RETRY_MS = 50;
/** Without space, Chromium's `write` can return its error code -8 as an unsigned count (crbug.com/541725401). */
const NO_SPACE_COUNT = 2 ** 32 - 8;

/** Returns the reason why this worker cannot use OPFS, or null if it can. Call it before creating files. */
export async function whyNoPrivateFiles(): Promise<string | null> {
  if (
    !('FileSystemFileHandle' in globalThis) ||
    !('createSyncAccessHandle' in FileSystemFileHandle.prototype)
  )
    return 'its workers cannot write to private files synchronously';
  try {
    await navigator.storage.getDirectory();
    return null;
  } catch (error) {
    // Some browsers throw here in private windows.
    return messageOf(error);
  }
}

/** The root directory. A failure says nothing about the files, so it is reported like a lost connection. */
export async function privateRoot(): Promise<FileSystemDirectoryHandle> {
  try {
    return await navigator.storage.getDirectory();
  } catch (error) {
    throw takenAway({ cause: error });
  }
}

/** The directory at the end of `path`, which is created if it does not exist. */
export async function privateDirectory(...path: readonly string[]): Promise<FileSystemDirectoryHandle> {
  let directory = await privateRoot();
  for (const name of path) directory = await directory.getDirectoryHandle(name, { create: true });
  return directory;
}

/** The names in the directory at the end of `path`. None if the directory does not exist. */
export async function privateEntries(...path: readonly string[]): Promise<string[]> {
  const directory = await existingDirectory(path);
  if (directory === null) return [];
  const names: string[] = [];
  for await (const name of directory.keys()) names.push(name);
  return names;
}

/** Returns the directory at `path`, or null if it does not exist. Also works in a page. */
export async function existingDirectory(path: readonly string[]): Promise<FileSystemDirectoryHandle | null> {
  let directory = await privateRoot();
  try {
    for (const name of path) directory = await directory.getDirectoryHandle(name);
    return directory;
  } catch (error) {
    if (isNamed(error, 'NotFoundError')) return null;
    throw error;
  }
}

/** Opens a file for this worker alone, or creates it. Throws if another worker holds it (`isHeld`). */
async function openPrivateFile(
  directory: FileSystemDirectoryHandle,
  name: string,
): Promise<FileSystemSyncAccessHandle> {
  const file = await directory.getFileHandle(name, { create: true });
  return untilReleased(() => file.createSyncAccessHandle());
}

/** Opens all the named files. If one fails to open, closes the others and throws. */
export async function openPrivateFiles<Names extends readonly string[]>(
  directory: FileSystemDirectoryHandle,
  names: Names,
): Promise<{ readonly [At in keyof Names]: FileSystemSyncAccessHandle }> {
  const opened: FileSystemSyncAccessHandle[] = [];
  try {
    for (const name of names) opened.push(await openPrivateFile(directory, name));
  } catch (error) {
    for (const file of opened) file.close();
    throw error;
  }
  return opened as { [At in keyof Names]: FileSystemSyncAccessHandle };
}

/** Throws unless the browser reports that it has written exactly these bytes. */
export function writeAll(file: FileSystemSyncAccessHandle, bytes: Uint8Array<ArrayBuffer>, at: number): void {
  let written = 0;
  try {
    written = file.write(bytes, { at });
  } catch (error) {
    if (!isNamed(error, 'QuotaExceededError')) throw error;
  }
  if (written === bytes.length) return;
  const isShort = written >= 0 && written < bytes.length;
  if (isShort || written === NO_SPACE_COUNT) throw noSpace();
  throw storageError(new Error(`the browser returned ${written} for a write of ${bytes.length} bytes`));
}

/**
 * Recursively removes `name` from the directory at `path`, if it exists. Throws if another worker has one of the files
 * open (see `isHeld`).
 */
export async function removePrivateEntry(path: readonly string[], name: string): Promise<void> {
  const directory = await existingDirectory(path);
  if (directory === null) return;
  try {
    await untilReleased(() => directory.removeEntry(name, { recursive: true }));
  } catch (error) {
    if (!isNamed(error, 'NotFoundError')) throw error;
  }
}

/** False if the user or the browser has removed the file. */
export async function isPrivateFileThere(
  directory: FileSystemDirectoryHandle,
  name: string,
): Promise<boolean> {
  try {
    await directory.getFileHandle(name);
    return true;
  } catch (error) {
    if (isNamed(error, 'NotFoundError')) return false;
    throw error;
  }
}

/** Whether the file in the directory at `path` is missing or empty. False if the browser cannot tell. */
export async function isPrivateFileEmpty(path: readonly string[], name: string): Promise<boolean> {
  try {
    const file = await (await existingDirectory(path))?.getFileHandle(name);
    return file === undefined || (await file.getFile()).size === 0;
  } catch (error) {
    return isNamed(error, 'NotFoundError');
  }
}

/** Whether a call failed because another worker has the file open. */
export function isHeld(error: unknown): boolean {
  return isNamed(error, 'NoModificationAllowedError');
}

async function untilReleased<T>(call: () => Promise<T>): Promise<T> {
  const deadline = performance.now() + MAX_WAIT_MS;
  for (;;) {
    try {
      return await call();
    } catch (error) {
      if (!isHeld(error) || performance.now() > deadline) throw error;
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    }
  }
}

function isNamed(error: unknown, name: string): boolean {
  return error instanceof DOMException && error.name === name;
}
