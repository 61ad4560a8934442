import { setTimeout as pause } from 'node:timers/promises';

const TIMEOUT_MS = 60_000;
/** Playwright's own waits poll too rarely to time anything. */
const POLL_MS = 10;

/** Resolves once `holds` is true. Rejects with `problem` after a minute. */
export async function until(holds: () => Promise<boolean>, problem: string): Promise<void> {
  const deadline = performance.now() + TIMEOUT_MS;
  while (!(await holds())) {
    if (performance.now() > deadline) throw new Error(problem);
    await pause(POLL_MS);
  }
}
