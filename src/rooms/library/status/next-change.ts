/** Resolves once the target has fired `change`, or the signal has aborted. */
export async function nextChange(target: EventTarget, signal?: AbortSignal): Promise<void> {
  const waiting = new AbortController();
  await new Promise((resolve) => {
    target.addEventListener('change', resolve, { signal: waiting.signal });
    signal?.addEventListener('abort', resolve, { signal: waiting.signal });
  });
  waiting.abort();
}
