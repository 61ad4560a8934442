import { execFile } from 'node:child_process';
import { mkdtemp, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Page } from 'playwright';
import { WORKLOADS } from '../../../src/harness/workloads/all.ts';
import { drawHistory } from '../history.ts';
import { exampleOf, PACKAGED_COMMAND } from '../package.ts';
import { timed, type Timing } from './job.ts';

const SIZES = { operations: 17_000, seeds: 2, moduleSeeds: 11 };

/** Times the packaged commands in their own processes, including their start. */
export async function inCommands(scale: number): Promise<Timing[]> {
  const sweepOf = (example: string): string => `sim --algorithm ${example}.js, N seeds`;
  const sweep = async (name: string, neighbor: string, algorithm: string, size: number): Promise<Timing> => {
    const ms = await timeCommand('sim', '--algorithm', algorithm, '--seeds', String(size));
    return { name, neighbor, size, ms };
  };
  const timings = [
    await timeCheck(SIZES.operations * scale),
    await sweep('sim, N seeds', sweepOf('raft'), 'raft', SIZES.seeds * scale),
  ];
  for (const example of ['raft', ...Object.keys(WORKLOADS)]) {
    const neighbor = sweepOf(example === 'register' ? 'raft' : 'register');
    timings.push(await sweep(sweepOf(example), neighbor, exampleOf(example), SIZES.moduleSeeds * scale));
  }
  return timings;
}

function timeCheck(size: number): Promise<Timing> {
  return inDirectory(async (directory) => {
    const file = join(directory, 'history');
    const events = drawHistory({
      clients: 7,
      keys: 20,
      reads: 0.7,
      unknown: 0.0005,
      operations: size,
      seed: size,
    });
    await writeFile(file, Array.from(events, (event) => JSON.stringify(event)).join('\n'));
    const ms = await timeCommand('check', file);
    return { name: 'check, N operations', neighbor: 'checker: N operations of register', size, ms };
  });
}

/** Saves the traces of these tabs, and times their merge. */
export function timeMonitor(pages: readonly Page[]): Promise<{ ms: number; bytes: number }> {
  return inDirectory(async (directory) => {
    for (const [at, page] of pages.entries()) {
      const trace = await page.evaluate(() => window.tabraft.trace.export('jsonl'));
      await writeFile(join(directory, `${at}.trace.jsonl`), trace);
    }
    const merged = join(directory, 'merged');
    const ms = await timeCommand('monitor', directory, '--output', merged);
    return { ms, bytes: (await stat(merged)).size };
  });
}

function timeCommand(...args: string[]): Promise<number> {
  return timed(() => promisify(execFile)(process.execPath, [PACKAGED_COMMAND, ...args]));
}

async function inDirectory<T>(use: (directory: string) => Promise<T>): Promise<T> {
  const directory = await mkdtemp(join(tmpdir(), 'tabraft-commands-'));
  try {
    return await use(directory);
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}
