import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import own from '../../package.json' with { type: 'json' };

// The project does not own its name on the npm registry, so following the docs must not download that package.

const ROOT = join(import.meta.dirname, '..', '..');
const pathsIn = (folder: string) => readdirSync(join(ROOT, folder)).map((name) => `${folder}/${name}`);
const textOf = (path: string) => readFileSync(join(ROOT, path), 'utf8');

const GUIDES = ['README.md', ...pathsIn('docs'), ...pathsIn('docs/testing')].filter((path) =>
  path.endsWith('.md'),
);
const ARCHIVE = `tabraft-${own.version}.tgz`;
const NPX = /npx\s+(?:-\S+\s+)*tabraft/g;

function textFilesIn(folder: string): string[] {
  return readdirSync(join(ROOT, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    if (entry.isDirectory()) return ['node_modules', 'dist'].includes(entry.name) ? [] : textFilesIn(path);
    return /\.(?:md|html|json|m?[jt]sx?)$/.test(path) ? [path] : [];
  });
}

test('no npx command in the docs, examples or messages can install the package', () => {
  const files = [
    ...readdirSync(ROOT).filter((name) => /\.(?:md|html)$/.test(name)),
    ...['docs', 'examples', 'signaling', 'src', 'tools'].flatMap(textFilesIn),
  ];
  const commands = files.flatMap((file) =>
    Array.from(textOf(file).matchAll(NPX), ([command]) => `${file}: ${command}`),
  );
  expect(commands).not.toEqual([]);
  expect(commands.filter((command) => !command.includes('--no-install'))).toEqual([]);
});

test('the guides install only the archive of this version', () => {
  const text = GUIDES.map(textOf).join('\n');
  expect(text.match(/(?:npm|yarn|bun) (?:install|i|add|dlx)(?: [\w@./-]+)* tabraft(?![\w/-])/g)).toBeNull();
  expect(new Set(text.match(/tabraft-[\d.]+tgz/g))).toEqual(new Set([ARCHIVE]));
});

const APPS = pathsIn('examples').filter((folder) => existsSync(join(ROOT, folder, 'index.html')));

test.each(['docs/tutorial.md', ...APPS.map((folder) => `${folder}/package.json`)])(
  '%s depends on the archive',
  (path) => {
    expect(textOf(path)).toContain(`"tabraft": "file:${ARCHIVE}"`);
  },
);
