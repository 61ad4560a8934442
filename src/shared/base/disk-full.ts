/** Chromium can report a full disk under another error name. Only the SQLite or LevelDB message then identifies it. */
const DISK_FULL = /disk is full|FILE_ERROR_NO_SPACE/;

/** Whether IndexedDB has thrown this error for lack of space. */
export function isDiskFull(error: unknown): boolean {
  return (
    error instanceof DOMException && (error.name === 'QuotaExceededError' || DISK_FULL.test(error.message))
  );
}
