import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@playwright/test';
import { etcdVersion } from '../../../tools/bench/etcd/cluster.ts';
import type { Results } from '../../../tools/bench/report.ts';
import { runCommand } from '../support/command.ts';
import { ROOT } from '../support/fixtures.ts';

// How fast anything is, is not for tests to say: only that it is measured.
test('npm run bench measures commits and locks in real tabs, and compares them with a baseline', async () => {
  const names = ['commit', 'lock'];
  const { status, out, err } = await runCommand('bench', ['--quick', '--json', '--runs', '1', ...names]);
  expect(err).toContain('commit: starting');
  expect(status).toBe(0);
  const { isQuick, rows } = JSON.parse(out) as Results;
  expect(isQuick).toBe(true);
  expect(rows.map(({ benchmark, figure }) => `${benchmark}: ${figure}`)).toEqual([
    'commit: library: p50',
    'commit: library: p99',
    'commit: bare replication inside the worker: p50',
    'commit: bare strict write: p50',
    'commit: lab in the foreground: p50',
    'lock: from the leader: p50',
    'lock: from the leader: p99',
    'lock: from the follower: p50',
    'lock: from the follower: p99',
  ]);
  for (const { unit, value, min, max, runs } of rows) {
    expect(unit).toBe('ms');
    expect(value).toBeGreaterThan(0);
    expect(min).toBeLessThanOrEqual(value);
    expect(max).toBeGreaterThanOrEqual(value);
    expect(runs).toBeGreaterThan(0);
  }
  const [p50] = rows;
  expect(p50).toMatchObject({
    baseline: { what: 'bare replication from the page', runs: 2 },
  });
  // The only run is paired with one of the baseline's two.
  const baselines = [p50?.baseline?.min ?? 1, p50?.baseline?.max ?? 1];
  expect(baselines.map((baseline) => (p50?.value ?? 0) / baseline)).toContain(p50?.ratio);
});

test('npm run bench compares three tabs with three etcd nodes', async () => {
  test.skip(etcdVersion() === null, 'etcd is not installed');
  const { status, out } = await runCommand('bench', ['--quick', '--json', '--runs', '1', 'etcd']);
  expect(status).toBe(0);
  const all = (JSON.parse(out) as Results).rows;
  const rows = all.filter(({ baseline }) => baseline?.what.startsWith('etcd'));
  expect(rows.map(({ unit }) => unit)).toEqual(['writes/s', 'µs/write', 'ms']);
  for (const { ratios } of rows) expect(ratios?.min).toBeGreaterThan(0);
  const allocated = all.filter(({ unit }) => unit === 'bytes/write');
  expect(allocated.map(({ min }) => min > 0)).toEqual([true, true, true, true]);
});

test('npm run bench leaves nothing behind when it is interrupted', async () => {
  const temporary = await mkdtemp(join(tmpdir(), 'tabraft-interrupted-'));
  try {
    const child = spawn(process.execPath, ['--import', 'tsx', 'tools/bench/main.ts', '--quick', 'form'], {
      cwd: ROOT,
      stdio: ['ignore', 'pipe', 'pipe'],
      env: { ...process.env, TMPDIR: temporary },
    });
    let said = '';
    child.stderr.setEncoding('utf8').on('data', (chunk: string) => {
      if (!said.includes('building') && (said + chunk).includes('building')) child.kill('SIGINT');
      said += chunk;
    });
    const [status] = (await once(child, 'close')) as [number | null];
    expect(said).toContain('interrupted');
    expect(status).toBe(130);
    expect((await readdir(temporary)).filter((name) => name.startsWith('tabraft-'))).toEqual([]);
  } finally {
    await rm(temporary, { recursive: true, force: true });
  }
});
