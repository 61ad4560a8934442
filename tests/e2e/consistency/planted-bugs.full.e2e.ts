// consistency.spec.ts must fail in a lab that has a bug.

import { copyFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, ROOT, test, TestServer } from '../support/fixtures.ts';
import { buildEdited } from '../support/mutant-build.ts';
import { runAsUser } from '../support/user-command.ts';

const BUGS = [
  {
    bug: 'Raft reads skip their quorum',
    file: 'src/core/raft/rules.ts',
    original: 'return isQuorum(this.electorates(configuration), confirmed);',
    replacement: 'return true;',
    caughtBy: 'linearizability.*raft',
    error: /Error: a read without a quorum/,
  },
  {
    bug: 'ABD skips its quorum',
    file: 'src/core/abd/rules.ts',
    original: 'quorum: majorityOf,',
    replacement: 'quorum: () => 1,',
    caughtBy: 'linearizability.*abd',
    error: /Error: a read without a quorum/,
  },
  {
    bug: 'storage forgets the log',
    file: 'src/node/storage/indexeddb/indexeddb.ts',
    original: "transaction.objectStore('log').getAll(),",
    // The first record stays, because a new cluster needs it to start.
    replacement: "transaction.objectStore('log').getAll(null, 1),",
    caughtBy: 'persistence',
    // After the reload, a tab either never becomes ready or reads the wrong value.
    error: /^ *> \d+ \| +(const reads|expect\(reads)/m,
  },
];

for (const { bug, file, original, replacement, caughtBy, error } of BUGS)
  test(`the plain tests fail when ${bug}`, async ({ profile, launchOptions }, info) => {
    test.slow();
    await buildEdited(file, { [original]: replacement }, profile);
    const server = new TestServer(undefined, profile);
    await server.start();
    try {
      const config = info.outputPath('playwright.config.js');
      const options = {
        outputDir: 'results',
        timeout: 180_000,
        expect: { timeout: 30_000 },
        use: { launchOptions, baseURL: server.url },
      };
      await writeFile(config, `export default ${JSON.stringify(options)};`);
      await copyFile(join(ROOT, 'tests/e2e/consistency.spec.ts'), info.outputPath('consistency.spec.ts'));
      const { code, output } = await runAsUser(
        ROOT,
        'npx',
        'playwright',
        'test',
        '-c',
        config,
        '-g',
        caughtBy,
      );
      expect(output).toMatch(error);
      expect(code).toBe(1);
    } finally {
      await server.stop();
    }
  });
