import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { ROOT } from '../../../../scripts/setup/setup.mjs';
import { hasReleases } from '../../../support/release-sources.ts';
import { RELEASE_COMMITS } from '../../../support/releases.ts';

const BACK_TO_1_0_0 = ['--against', 'HEAD', '--candidate', RELEASE_COMMITS['1.0.0']];

describe.skipIf(!hasReleases())('npm run compare', { timeout: 3_600_000 }, () => {
  const cache = mkdtempSync(join(tmpdir(), 'tabraft-compare-'));
  afterAll(() => rmSync(cache, { recursive: true, force: true }));

  async function compare(signal: AbortSignal, ...args: string[]): Promise<{ status: unknown; text: string }> {
    const command = ['--import', 'tsx', 'tools/compare/main.ts', '--cache', cache, ...args];
    const child = spawn(process.execPath, command, { cwd: ROOT, signal });
    let text = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (data) => (text += String(data)));
    const [status] = (await once(child, 'close')) as unknown[];
    return { status, text };
  }

  it('finds the working tree no worse than the last release', async ({ signal }) => {
    const { status, text } = await compare(signal);
    expect(status, text).toBe(0);
  });

  it('reports a bug that has been fixed since 1.0.0', async ({ signal }) => {
    const { status, text } = await compare(signal, ...BACK_TO_1_0_0, 'import/three/long-absence');
    expect(text).toContain('import/three/long-absence: worse');
    expect(text).toContain('"watch yields a deleted key"');
    expect(status).toBe(1);
  });

  it('plays nothing again that it has played before', async ({ signal }) => {
    await compare(signal, ...BACK_TO_1_0_0, 'light/two/calm');
    const { status, text } = await compare(signal, ...BACK_TO_1_0_0, 'light/two/calm');
    expect(text).toContain('CPU time: 0.0 s for the baseline, 0.0 s for the candidate.');
    expect(status).toBe(0);
  });

  it.for([
    [['--against', 'no-such-commit'], '--against: there is no commit "no-such-commit"'],
    [['--candidate', 'no-such-commit'], '--candidate: there is no commit "no-such-commit"'],
    [['--against', RELEASE_COMMITS['0.9.0']], 'The oldest baseline is release 1.0.0'],
  ] as const)('exits with 2 for %j', async ([args, message], { signal }) => {
    const { status, text } = await compare(signal, ...args);
    expect(text).toContain(message);
    expect(status).toBe(2);
  });
});
