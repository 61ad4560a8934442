import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ROOT } from '../../../scripts/setup/setup.mjs';

const SCRIPT = `import { AtomicFile } from './src/cli/commands/output.ts';
  const file = new AtomicFile(process.argv[1]);
  file.write('x'.repeat(10_000));
  file.finish();`;

it.skipIf(process.platform === 'win32')(
  'an output file does not appear if its last write is cut short',
  () => {
    const folder = mkdtempSync(join(tmpdir(), 'tabraft-output-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const file = join(folder, 'merged.txt');
    // A limit on the size of files cuts a write short, as a full disk does.
    const node = [process.execPath, '--import', 'tsx', '--input-type=module', '--eval', SCRIPT, file];
    const { stderr } = spawnSync('sh', ['-c', 'ulimit -f 1 && exec "$@"', 'sh', ...node], {
      cwd: ROOT,
      encoding: 'utf8',
      env: { ...process.env, TSX_DISABLE_CACHE: '1' },
    });
    expect(stderr).toContain('EFBIG');
    expect(existsSync(file)).toBe(false);
  },
);
