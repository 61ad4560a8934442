import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { findInstallation, NO_SANDBOX } from '../../../src/rooms/keeper/browser/installation.ts';
import { keepersFolder } from '../../support/kept-room.ts';

const textOf = (path: string): string => readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8');

afterEach(() => vi.unstubAllEnvs());

test.each(['docs/tutorial.md', 'docs/keepers.md', 'src/rooms/keeper/browser/installation.ts'])(
  '%s saves playwright-core as an ordinary dependency, and downloads no browser',
  (path) => {
    expect(textOf(path)).toContain('npm install playwright-core');
    expect(textOf(path)).not.toMatch(/--no-save|--save-dev|playwright(-core)? install/);
  },
);

test('the sandbox error lists the same packages as the manual', () => {
  const [, packages] = /Debian: install (.*?)\./.exec(NO_SANDBOX) ?? [];
  expect(textOf('docs/keepers.md')).toContain(`nodejs npm ${packages}\n`);
});

test('the keeper prefers the headless shell, unless CHROMIUM_PATH names a browser', () => {
  const folder = keepersFolder();
  for (const name of ['chromium', 'chromium-headless-shell'])
    writeFileSync(join(folder, name), '', { mode: 0o755 });
  vi.stubEnv('PATH', folder);
  vi.stubEnv('CHROMIUM_PATH', '');
  expect(findInstallation().executablePath).toBe(join(folder, 'chromium-headless-shell'));
  vi.stubEnv('CHROMIUM_PATH', join(folder, 'chromium'));
  expect(findInstallation().executablePath).toBe(join(folder, 'chromium'));
});
