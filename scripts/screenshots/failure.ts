import { spawnSync } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { BrowserContext } from 'playwright';
import { ROOT } from '../setup/setup.mjs';
import { startServer } from '../../src/cli/serve/http.ts';

const FORGETS_VOTE = ["set('vote', { term, votedFor })", "set('vote', { term, votedFor: null })"] as const;

/** Writes a wrong Raft to `folder`, sweeps it, opens the failure's link, and saves a picture of the violation. */
export async function takeFailure(
  context: BrowserContext,
  site: Parameters<typeof startServer>[0],
  folder: string,
  path: string,
): Promise<void> {
  const algorithmFile = join(folder, 'raft.js');
  const raft = await readFile(join(ROOT, 'examples/algorithms/raft.js'), 'utf8');
  await writeFile(algorithmFile, raft.replace(...FORGETS_VOTE));
  const args = ['--import', 'tsx', 'tests/sim/main.ts', '--algorithm', algorithmFile, '--json'];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, {
    cwd: ROOT,
    encoding: 'utf8',
    timeout: 300_000,
  });
  if (status !== 1) throw new Error(`The sweep found no violation: ${stdout}${stderr}`);
  const { hash } = new URL((JSON.parse(stdout) as { link: string }).link);
  const server = await startServer({ ...site, algorithmFile });
  try {
    const page = await context.newPage();
    await page.setViewportSize({ width: 1280, height: 800 });
    await page.goto(`http://localhost:${server.port}/${hash}`);
    await page.getByText('The sweep found a violation').waitFor();
    await page.getByRole('button', { name: 'Run', exact: true }).click();
    await page.getByText('both lead term').first().waitFor();
    await page.screenshot({ path, animations: 'disabled' });
  } finally {
    await server.close();
  }
}
