import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { startBrowser } from '../../../../src/cli/drive/browser-process.ts';
import { killTree } from '../../../../src/cli/drive/process-tree.ts';

/** Starts a script that stands for Chromium. It runs `inSandbox` unless it gets `--no-sandbox`. */
async function startAs(uid: number, inSandbox = '') {
  const profile = await mkdtemp(join(tmpdir(), 'tabraft browser-'));
  const getuid = vi.spyOn(process as Required<typeof process>, 'getuid').mockReturnValue(uid);
  onTestFinished(async () => {
    getuid.mockRestore();
    await rm(profile, { recursive: true });
  });
  const script = `#!/bin/sh
cd "${profile}"
case "$*" in
  *--no-sandbox*) echo without >>starts ;;
  *) echo with >>starts; ${inSandbox} ;;
esac
echo 9222 >DevToolsActivePort
exec sleep 300
`;
  await writeFile(join(profile, 'chromium'), script, { mode: 0o755 });
  await writeFile(join(profile, 'DevToolsActivePort'), 'the port of an earlier start');
  const { child, port, sandboxNotice } = await startBrowser(join(profile, 'chromium'), profile, []);
  killTree(child, 'SIGKILL');
  expect(port).toBe('9222');
  return { sandboxNotice, starts: (await readFile(join(profile, 'starts'), 'utf8')).trim().split('\n') };
}

// Windows has no root and no shell scripts.
describe.skipIf(process.platform === 'win32')('the browser launched by `client`', () => {
  test('keeps its sandbox for an ordinary user', async () => {
    expect(await startAs(1000)).toEqual({ starts: ['with'], sandboxNotice: null });
  });

  test('runs without a sandbox as root, with a notice', async () => {
    const { starts, sandboxNotice } = await startAs(0);
    expect(starts).toEqual(['without']);
    expect(sandboxNotice).toContain('without its sandbox, because it was started as root');
  });

  test.each([
    'echo "No usable sandbox!" >&2; exit 1',
    'echo "Failed to move to new namespace" >&2; kill -9 $$',
  ])('starts again without a sandbox after: %s', async (failure) => {
    const { starts, sandboxNotice } = await startAs(1000, failure);
    expect(starts).toEqual(['with', 'without']);
    expect(sandboxNotice).toContain('because the sandbox cannot start');
  });

  test.each([
    ['echo "libnss3.so is missing" >&2; exit 127', '(exit code 127).\nlibnss3.so is missing'],
    ['kill -9 $$', '(SIGKILL).'],
  ])('reports the cause, and does not give up its sandbox, after: %s', async (failure, cause) => {
    await expect(startAs(1000, failure)).rejects.toThrow(new Error(`The browser did not start ${cause}`));
  });
});
