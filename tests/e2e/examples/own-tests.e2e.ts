import { installPackage } from '../../../scripts/testing/install-package.mjs';
import { placeExample } from '../support/example-builds.ts';
import { runPlaywright } from '../support/example-tests.ts';
import { expect, test } from '../support/fixtures.ts';

// The gate runs each example app: these two here, the seats in library.e2e.ts, and the todo app in todo.e2e.ts.

let installation: string;

test.beforeAll(async () => {
  test.setTimeout(600_000); // npm and a build, on a machine that may be busy
  installation = (await installPackage()).fromTarball;
});

for (const name of ['game', 'auction']) {
  test(`the Playwright test of the ${name} passes`, async () => {
    const results = Object.values(await runPlaywright(await placeExample(installation, name), 'ts'));
    expect(results).toMatchObject([{ status: 'passed', errors: [], attachments: [] }]);
  });
}
