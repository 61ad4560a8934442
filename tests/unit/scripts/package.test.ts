import { exec } from 'node:child_process';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import vite from '../../../node_modules/vite/package.json' with { type: 'json' };
import own from '../../../package.json' with { type: 'json' };
import { isSupportedNode } from '../../../scripts/setup/setup.mjs';

test('the package asks for the versions of Node that Vite, which builds it, accepts', () => {
  expect(own.engines).toEqual(vite.engines);
  const versions = ['18.20.0', '20.18.3', '20.19.0', '21.7.3', '22.11.0', '22.12.0', '23.0.0'];
  expect(versions.filter(isSupportedNode)).toEqual(['20.19.0', '22.12.0', '23.0.0']);
});

test('npm installs the package beside React 17', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'tabraft-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const { version, peerDependencies, peerDependenciesMeta } = own;
  for (const manifest of [
    { name: 'react', version: '17.0.2' },
    { name: 'tabraft', version, peerDependencies, peerDependenciesMeta },
    { name: 'app', dependencies: { react: 'file:../react', tabraft: 'file:../tabraft' } },
  ]) {
    await mkdir(join(folder, manifest.name));
    await writeFile(join(folder, manifest.name, 'package.json'), JSON.stringify(manifest));
  }
  const command = 'npm install --dry-run --offline --install-links --no-audit --json';
  const { stdout } = await promisify(exec)(command, { cwd: join(folder, 'app') });
  expect(stdout).toContain('"added": 2');
});
