import { exec } from 'node:child_process';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import bytes from '../../../node_modules/@exodus/bytes/package.json' with { type: 'json' };
import own from '../../../package.json' with { type: 'json' };
import { isSupportedNode } from '../../../scripts/setup/setup.mjs';

test('the package requires the Node versions of its strictest dependency, and the scripts agree', () => {
  expect(own.engines).toEqual(bytes.engines);
  const versions = ['18.20.0', '20.18.3', '20.19.0', '21.7.3', '22.11.0', '22.12.0', '23.11.0', '24.0.0'];
  expect(versions.filter(isSupportedNode)).toEqual(['20.19.0', '22.12.0', '24.0.0']);
});

// npm rejects a version outside a peer's range even if the peer is optional, and the app never imports its binding.
test('npm installs the package alongside React 17, Vite 5 and Playwright 1.50', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'tabraft-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const { version, peerDependencies, peerDependenciesMeta } = own;
  const names = ['react', 'vite', '@playwright/test', 'tabraft'];
  for (const manifest of [
    { name: 'vite', version: '5.4.0' },
    { name: '@playwright/test', version: '1.50.0' },
    { name: 'react', version: '17.0.2' },
    { name: 'tabraft', version, peerDependencies, peerDependenciesMeta },
    { name: 'app', dependencies: Object.fromEntries(names.map((name) => [name, `file:../${name}`])) },
  ]) {
    await mkdir(join(folder, manifest.name), { recursive: true });
    await writeFile(join(folder, manifest.name, 'package.json'), JSON.stringify(manifest));
  }
  const command = 'npm install --dry-run --offline --install-links --no-audit --json';
  const { stdout } = await promisify(exec)(command, { cwd: join(folder, 'app') });
  expect(stdout).toContain('"added": 4');
});
