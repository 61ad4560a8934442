/**
 * Logs a write error that the UI cannot show, because the component has unmounted or its room has closed. The error
 * would otherwise go unnoticed: hooks catch it, so the browser reports no unhandled rejection.
 */
export function logIfUnseen(problem: string, error: unknown, isMounted: boolean): void {
  const isClosed = (Object(error) as { readonly code?: unknown }).code === 'closed';
  // oxlint-disable-next-line no-console -- the error may quote the app's data, which the library's log must not contain
  if (!isMounted || isClosed) console.error(`tabraft: ${problem}`, error);
}
