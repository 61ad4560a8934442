import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { installPackage } from '../../../scripts/testing/install-package.mjs';
import { readReleasedExports } from '../../support/released-exports.ts';
import { placeExample } from '../support/example-builds.ts';
import { expect, test } from '../support/fixtures.ts';
import { STRICT, typeErrorsOf } from '../support/type-errors.ts';

test('the package still exports the names of the last release, including types', async () => {
  test.setTimeout(600_000); // npm and two builds, on a machine that may be busy
  const { modules } = readReleasedExports();
  const project = await placeExample((await installPackage()).fromTarball, 'game');
  const lines = Object.entries(modules).flatMap(([module, { values, types }], at) => [
    `import * as module${at} from '${module}';`,
    ...values.map((name) => `void module${at}.${name};`),
    ...types.map((name) => `import type { ${name} as ${name}${at} } from '${module}';`),
  ]);
  await writeFile(join(project, 'released.ts'), lines.join('\n'));
  expect(await typeErrorsOf(project, ['released.ts'], STRICT)).toBe('');
});
