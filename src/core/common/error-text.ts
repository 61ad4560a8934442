/** The message of a thrown value. */
export function messageOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  if (error.message !== '') return error.message;
  // Chromium gives this error no message.
  return error.name === 'QuotaExceededError' ? 'the browser has no space left for this site' : error.name;
}
