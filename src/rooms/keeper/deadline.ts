import { after } from '../../shared/base/clock.ts';

/** Rejects if `work` times out. Most Playwright calls wait forever if the browser or page hangs. */
export function withTimeout<T>(who: 'page' | 'browser', timeoutMs: number, work: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const cancel = after(timeoutMs, () => reject(new Error(`The ${who} is not responding.`)));
    work.finally(cancel).then(resolve, reject);
  });
}
