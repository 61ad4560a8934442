import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { changedLines } from '../../../../tools/mutate/changed-lines.ts';

let root: string;

function write(file: string, lines: string): void {
  writeFileSync(join(root, file), `${lines.replaceAll(' ', '\n')}\n`);
}

beforeAll(() => {
  root = mkdtempSync(join(tmpdir(), 'tabraft-changed-'));
  const user = ['-c', 'user.name=test', '-c', 'user.email=test@example.org'];
  const git = (...args: string[]) => execFileSync('git', [...user, ...args], { cwd: root, stdio: 'pipe' });
  mkdirSync(join(root, 'src'));
  for (const file of ['src/edited.ts', 'src/deleted.ts', 'src/notes.md']) write(file, 'a b c d e f g');
  git('init');
  git('add', '.');
  git('commit', '--no-gpg-sign', '--message=Start');
  write('src/edited.ts', 'a B c e X Y f g');
  write('src/notes.md', 'other');
  rmSync(join(root, 'src/deleted.ts'));
});

afterAll(() => rmSync(root, { recursive: true }));

test('the ranges have the new and changed lines of matching files, and no deleted ones', () => {
  expect(changedLines(root, 'HEAD', ['src/**/*.ts'])).toEqual(['src/edited.ts:2-2', 'src/edited.ts:5-6']);
});

test('an unknown commit is an error that names it', () => {
  expect(() => changedLines(root, 'no-such-commit', ['src/**/*.ts'])).toThrow(/^--since: .*no-such-commit/);
});
