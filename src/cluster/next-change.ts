/** Resolves once the target has fired `change`, the signal has aborted, or `also` has resolved. */
export async function nextChange(
  target: EventTarget,
  signal?: AbortSignal,
  also?: Promise<void>,
): Promise<void> {
  const waiting = new AbortController();
  await new Promise((resolve) => {
    target.addEventListener('change', resolve, { signal: waiting.signal });
    signal?.addEventListener('abort', resolve, { signal: waiting.signal });
    void also?.then(resolve);
  });
  waiting.abort();
}
