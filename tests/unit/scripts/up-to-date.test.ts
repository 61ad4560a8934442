import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { buildUnlessCurrent } from '../../../scripts/setup/up-to-date.mjs';

function createProject() {
  const root = mkdtempSync(join(tmpdir(), 'tabraft-project-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, 'src/deep'), { recursive: true });
  for (const file of ['src/deep/a.ts', 'package.json']) writeFileSync(join(root, file), '1');
  return { root, inputs: ['src', 'package.json'], stampFile: join(root, 'stamp') };
}

test.each<[string, number, (root: string) => void]>([
  ['an unrelated file is added', 1, (root) => writeFileSync(join(root, 'README.md'), '')],
  ['an input is saved unchanged', 1, (root) => writeFileSync(join(root, 'package.json'), '1')],
  ['an input has changed', 2, (root) => writeFileSync(join(root, 'src/deep/a.ts'), '2')],
  ['an input is renamed', 2, (root) => renameSync(join(root, 'src/deep/a.ts'), join(root, 'src/b.ts'))],
  ['the build output is deleted', 2, (root) => rmSync(join(root, 'stamp'))],
])('if %s between two calls, the build count is %i', (_, builds, change) => {
  const project = createProject();
  const build = vi.fn(() => 0);
  buildUnlessCurrent(project, build);
  change(project.root);
  expect(buildUnlessCurrent(project, build)).toBe(0);
  expect(build).toHaveBeenCalledTimes(builds);
});

test('a build that has failed is tried again', () => {
  const project = createProject();
  expect([buildUnlessCurrent(project, () => 3), buildUnlessCurrent(project, () => 4)]).toEqual([3, 4]);
});
