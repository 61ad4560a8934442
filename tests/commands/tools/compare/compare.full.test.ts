import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { ROOT } from '../../../../scripts/setup/setup.mjs';
import { hasReleases } from '../../../support/release-sources.ts';
import { RELEASE_COMMITS } from '../../../support/releases.ts';

const RELEASE = RELEASE_COMMITS['2.0.0'];

/** Commits the last release with a delay in each write. The commit is on no branch, and is the same in every run. */
function commitSlowWrites(indexFile: string): string {
  const path = 'src/tab/data/writes/shared-data.ts';
  const identity = { NAME: 'test', EMAIL: 'test@example.org', DATE: '2000-01-01T00:00:00Z' };
  const env: NodeJS.ProcessEnv = { ...process.env, GIT_INDEX_FILE: indexFile };
  for (const [name, value] of Object.entries(identity))
    for (const role of ['AUTHOR', 'COMMITTER']) env[`GIT_${role}_${name}`] = value;
  const git = (args: string[], input = ''): string =>
    execFileSync('git', args, { cwd: ROOT, env, input, encoding: 'utf8' }).trim();

  const delay = 'await new Promise((done) => this.deps.platform.clock.after(1000, done));';
  const source = git(['show', `${RELEASE}:${path}`]).replace(
    'const result = await this.calls.write(',
    `${delay} $&`,
  );
  const blob = git(['hash-object', '-w', '--stdin'], source);
  git(['read-tree', RELEASE]);
  git(['update-index', '--cacheinfo', `100644,${blob},${path}`]);
  return git(['commit-tree', '-p', RELEASE, '-m', 'Slow down writes', git(['write-tree'])]);
}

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

  it('reports a regression', async ({ signal }) => {
    const candidate = commitSlowWrites(join(cache, 'index'));
    const { status, text } = await compare(signal, '--candidate', candidate, 'light/two/calm');
    expect(text).toContain('light/two/calm: worse');
    expect(status).toBe(1);
  });

  it('plays nothing again that it has played before', async ({ signal }) => {
    await compare(signal, '--candidate', RELEASE, 'light/two/calm');
    const { status, text } = await compare(signal, '--candidate', RELEASE, 'light/two/calm');
    expect(text).toContain('CPU time: 0.0 s for the baseline, 0.0 s for the candidate.');
    expect(status).toBe(0);
  });

  it.for([
    [['--against', 'no-such-commit'], '--against: there is no commit "no-such-commit"'],
    [['--candidate', 'no-such-commit'], '--candidate: there is no commit "no-such-commit"'],
    [['--against', RELEASE_COMMITS['1.0.0']], 'The oldest baseline is release 2.0.0'],
  ] as const)('exits with 2 for %j', async ([args, message], { signal }) => {
    const { status, text } = await compare(signal, ...args);
    expect(text).toContain(message);
    expect(status).toBe(2);
  });
});
