import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ROOT } from '../../../scripts/setup/setup.mjs';
import type { BenchContext } from '../benchmark.ts';
import { drawHistory } from '../history.ts';
import { fill } from '../loads.ts';
import { timed, type Timing } from './job.ts';

const SIZES = { operations: 20_000, seeds: 3, writes: 1000 };

/** Times the commands in their own processes, including their start. */
export async function inCommands(context: BenchContext, scale: number): Promise<Timing[]> {
  const directory = await mkdtemp(join(tmpdir(), 'tabraft-commands-'));
  const time = async (name: string, size: number, ...args: string[]): Promise<Timing> => {
    const command = ['--import', 'tsx', ...args];
    return {
      name,
      size,
      ms: await timed(() => promisify(execFile)(process.execPath, command, { cwd: ROOT })),
    };
  };
  try {
    const operations = SIZES.operations * scale;
    const seeds = SIZES.seeds * scale;
    const writes = SIZES.writes * scale;
    const history = join(directory, 'history');
    const logs = join(directory, 'logs');
    const merged = join(directory, 'merged');
    const events = drawHistory({
      clients: 7,
      keys: 20,
      reads: 0.7,
      unknown: 0.0005,
      operations,
      seed: scale,
    });
    await writeFile(history, Array.from(events, (event) => JSON.stringify(event)).join('\n'));
    await saveTraces(context, writes, logs);
    return [
      await time('check, N operations', operations, 'src/cli/commands/check.ts', history),
      await time('sim, N seeds', seeds, 'tests/sim/main.ts', '--seeds', String(seeds)),
      await time(
        'monitor, N writes',
        writes,
        'scripts/tools/monitor.ts',
        '--log-dir',
        logs,
        '--output',
        merged,
      ),
    ];
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

async function saveTraces({ testbed }: BenchContext, writes: number, directory: string): Promise<void> {
  await using cluster = await testbed.openCluster({ tabs: 3 });
  await cluster.run(await cluster.follower(), fill(writes, 64));
  await mkdir(directory);
  for (const [at, page] of cluster.pages.entries()) {
    const trace = await page.evaluate(() => window.tabraft.trace.export('jsonl'));
    await writeFile(join(directory, `${at}.trace.jsonl`), trace);
  }
}
