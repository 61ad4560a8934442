/** Pending sleeps on a signal share one abort listener, because Node warns if a signal has more than ten. */
const sleepersBySignal = new WeakMap<AbortSignal, Set<() => void>>();

/** Resolves after `delayMs`, or at once when `signal` is aborted. */
export async function sleep(delayMs: number, signal?: AbortSignal): Promise<void> {
  if (signal?.aborted === true) return;
  const sleepers = signal === undefined ? null : sleepersOf(signal);
  await new Promise<void>((resolve) => {
    const timer = setTimeout(wake, delayMs);
    sleepers?.add(wake);
    function wake(): void {
      clearTimeout(timer);
      sleepers?.delete(wake);
      resolve();
    }
  });
}

function sleepersOf(signal: AbortSignal): Set<() => void> {
  const known = sleepersBySignal.get(signal);
  if (known !== undefined) return known;
  const sleepers = new Set<() => void>();
  sleepersBySignal.set(signal, sleepers);
  signal.addEventListener('abort', () => {
    for (const wake of sleepers) wake();
  });
  return sleepers;
}
