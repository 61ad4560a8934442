import { test } from '@playwright/test';
import { CpuMeter } from '../../../scripts/testing/cpu-meter.mjs';

const PERIOD_MS = 500;

/** In a worker of Playwright, charges the CPU time of the worker and its browsers to the file whose test runs. */
export function meterPlaywright(): void {
  const records = process.env['CPU_TIMES_FILE'];
  if (process.env['TEST_WORKER_INDEX'] === undefined || records === undefined) return;
  // A test may start Playwright again. That run counts for the test's own file.
  delete process.env['CPU_TIMES_FILE'];
  const meter = new CpuMeter(records);
  setInterval(() => {
    const file = runningFile();
    if (file !== null) meter.charge([file]);
  }, PERIOD_MS).unref();
}

function runningFile(): string | null {
  try {
    return test.info().file;
  } catch {
    // No test runs. This time counts for the next one.
    return null;
  }
}
