import { existsSync } from 'node:fs';
import { appendFile, mkdir, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { build } from '../../../scripts/setup/setup.mjs';
import { copyProject } from '../support/copy-project.ts';
import { builtLab, expect, test } from '../support/fixtures.ts';
import { runAsUser } from '../support/user-command.ts';

test('npx playwright test builds the page from the current source', async ({ profile }) => {
  const copy = await copyProject(profile);
  await appendFile(join(copy, 'index.html'), '<p>edited</p>');
  await writeFile(
    join(copy, 'tests/e2e/edited.e2e.ts'),
    `import { readFileSync } from 'node:fs';
    import { expect, test } from '@playwright/test';
    test('edited', () => expect(readFileSync('dist/index.html', 'utf8')).toContain('<p>edited</p>'));`,
  );
  const { code, output } = await runAsUser(copy, 'npx', '--no', '--', 'playwright', 'test', 'edited.e2e');
  expect([code, output]).toEqual([0, expect.stringContaining('1 passed')]);
});

test('a build during a test run does not rewrite the files that tests load', async () => {
  const writtenAt = async () => (await stat(join(builtLab(), 'index.html'))).mtimeMs;
  const before = await writtenAt();
  await build();
  expect(await writtenAt()).toBe(before);
});

test('npx tabraft in a checkout keeps the files of a running lab, and runs the current source', async ({
  profile,
}) => {
  test.slow();
  const copy = await copyProject(profile);
  const inUse = join(copy, 'dist/assets/of-an-open-tab.js');
  await mkdir(join(copy, 'dist/assets'), { recursive: true });
  await writeFile(inUse, ';');
  const help = () =>
    runAsUser(copy, 'npx', '--offline', '--cache', join(profile, 'npm'), 'tabraft', 'sim', '--help');
  expect(await help()).toMatchObject({ code: 0 });
  expect(existsSync(inUse)).toBe(true);

  await appendFile(join(copy, 'src/core/raft/rules.ts'), "console.log('edited rules');");
  expect((await help()).output).toContain('edited rules');

  const { output: packed } = await runAsUser(copy, 'npm', 'pack', '--dry-run', '--json', '--ignore-scripts');
  expect(packed).toContain('dist/assets/');
  expect(packed).not.toMatch(/of-an-open-tab|dist\/.*\.map/);
});
