// Runs before each test file in Node.

import { afterAll, expect } from 'vitest';
import { CpuMeter } from '../../scripts/testing/cpu-meter.mjs';

declare global {
  /** The files of one process share it. */
  var cpuMeter: CpuMeter | undefined;
}

const records = process.env['CPU_TIMES_FILE'];
const { testPath } = expect.getState();

if (records !== undefined && testPath !== undefined) {
  const meter = (globalThis.cpuMeter ??= new CpuMeter(records));
  afterAll(() => meter.charge([testPath]));
}
