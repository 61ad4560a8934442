import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { ROOT } from '../../../scripts/setup/setup.mjs';
import { CpuMeter } from '../../../scripts/testing/cpu-meter.mjs';
import { tableOf } from '../../../scripts/testing/cpu-times.mjs';

function createRecordsFile(): string {
  const folder = mkdtempSync(join(tmpdir(), 'tabraft-cpu-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return join(folder, 'records.tsv');
}

test('files that run together share their CPU time, and the table sums and sorts it', () => {
  const records = createRecordsFile();
  // The sum falls once, and no file runs during the last but one interval.
  const readings = [1000, 5000, 4000, 4500, 4700];
  const meter = new CpuMeter(records, () => readings.shift() ?? 0);
  for (const files of [['a'], ['a', 'b'], ['a'], [], ['b']])
    meter.charge(files.map((name) => join(ROOT, 'tests', name)));
  expect(tableOf(`100\ttests/c\n${readFileSync(records, 'utf8')}`)).toEqual([
    '    3.0 s  tests/a',
    '    2.2 s  tests/b',
    '    0.1 s  tests/c',
  ]);
});

test.runIf(process.platform === 'linux')('a file’s CPU time includes its child processes', () => {
  const records = createRecordsFile();
  const meter = new CpuMeter(records);
  meter.charge([]);
  execFileSync(process.execPath, ['-e', 'while (process.cpuUsage().user < 300_000);']);
  meter.charge([join(ROOT, 'tests/a')]);
  expect(parseInt(readFileSync(records, 'utf8'))).toBeGreaterThanOrEqual(280);
});
