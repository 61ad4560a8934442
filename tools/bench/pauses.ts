import type { Page, Worker } from 'playwright';

/** How often a watched thread wakes. A pause is the delay of a wake-up. */
const PERIOD_MS = 5;

interface Watched {
  /** Ends the watch. Returns the longest pause, in milliseconds. */
  takeLongestPause(): number;
}

/**
 * Measures how long one task or the system blocks a page's worker. The returned function ends that, and returns the
 * longest pause.
 */
export async function watchPauses(page: Page): Promise<() => Promise<number>> {
  // Playwright may report a worker later than its page.
  return watchWorker(page.workers()[0] ?? (await page.waitForEvent('worker')));
}

/** Measures the pauses of the worker that the page starts next. */
export async function watchNextPauses(page: Page): Promise<() => Promise<number>> {
  return watchWorker(await page.waitForEvent('worker'));
}

async function watchWorker(worker: Worker): Promise<() => Promise<number>> {
  await worker.evaluate(watch, PERIOD_MS);
  return async () => worker.evaluate(() => (globalThis as unknown as Watched).takeLongestPause());
}

/** Gives a page a worker that does nothing but wake. Its pauses show how busy the machine is. */
export async function addIdleWorker(page: Page): Promise<void> {
  if (page.workers().length > 0) return;
  const started = page.waitForEvent('worker');
  await page.evaluate(() => {
    const source = new Blob(['onmessage = () => undefined;'], { type: 'text/javascript' });
    Object.assign(window, { idleWorker: new Worker(URL.createObjectURL(source)) });
  });
  await started;
}

/** Runs in the worker. */
function watch(periodMs: number): void {
  let last = performance.now();
  let longest = 0;
  const timer = setInterval(() => {
    const now = performance.now();
    longest = Math.max(longest, now - last - periodMs);
    last = now;
  }, periodMs);
  const watched: Watched = {
    takeLongestPause() {
      clearInterval(timer);
      return Math.max(longest, performance.now() - last - periodMs);
    },
  };
  Object.assign(globalThis, watched);
}
