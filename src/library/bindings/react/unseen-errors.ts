/**
 * A hook handles the promise of its write, so the browser reports no unhandled rejection. This logs the error if the
 * component has unmounted, or probably will because its room has closed.
 */
export function logIfUnseen(problem: string, error: unknown, isMounted: boolean): void {
  const isClosed = (Object(error) as { readonly code?: unknown }).code === 'closed';
  // eslint-disable-next-line no-console -- the error may quote the app's data, which the library's log must not contain
  if (!isMounted || isClosed) console.error(`tabraft: ${problem}`, error);
}
