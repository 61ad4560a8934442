import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import own from '../../package.json' with { type: 'json' };
import { codeBlocksOf } from '../../scripts/testing/code-blocks.mjs';

// The project does not own its name on the npm registry, so following the docs must not download that package.

const ROOT = join(import.meta.dirname, '..', '..');
const pathsIn = (folder: string) => readdirSync(join(ROOT, folder)).map((name) => `${folder}/${name}`);
const textOf = (path: string) => readFileSync(join(ROOT, path), 'utf8');

const GUIDES = ['README.md', ...pathsIn('docs'), ...pathsIn('docs/testing')].filter((path) =>
  path.endsWith('.md'),
);
const ARCHIVE = `tabraft-${own.version}.tgz`;
const NPX = /npx (?:-\S+ )*tabraft/g;

test('the first npx commands of each guide, in its text and its code, cannot install the package', async () => {
  const commands: string[] = [];
  for (const guide of GUIDES) {
    const firstInText = textOf(guide).match(NPX)?.slice(0, 1) ?? [];
    const firstBlock = (await codeBlocksOf(guide))
      .map(({ code }) => code.match(NPX))
      .find((found) => found !== null);
    for (const command of [...firstInText, ...(firstBlock ?? [])]) commands.push(`${guide}: ${command}`);
  }
  expect(commands).not.toEqual([]);
  expect(commands.filter((command) => !command.includes('--no-install'))).toEqual([]);
});

test('the guides install only the archive of this version', () => {
  const text = GUIDES.map(textOf).join('\n');
  expect(text.match(/(?:npm|yarn|bun) (?:install|i|add|dlx)(?: [\w@./-]+)* tabraft(?![\w/-])/g)).toBeNull();
  expect(new Set(text.match(/tabraft-[\d.]+tgz/g))).toEqual(new Set([ARCHIVE]));
});

test.each(['docs/tutorial.md', ...pathsIn('examples').map((folder) => `${folder}/package.json`)])(
  '%s depends on the archive',
  (path) => {
    expect(textOf(path)).toContain(`"tabraft": "file:${ARCHIVE}"`);
  },
);
