import { readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runClient } from '../support/client-command.ts';
import { expect, test, TestServer } from '../support/fixtures.ts';

for (const { names, args, opened, notice } of [
  { names: ['n1', 'n2', 'n3', 'n4'], args: [], opened: 4, notice: null },
  { names: ['n1', 'n2', 'n3'], args: ['--tabs', '1'], opened: 1, notice: '--tabs 1 leaves out n2, n3.' },
])
  test(`the client opens ${opened} of ${names.length} configured servers with [${args.join(' ')}]`, async ({
    profile,
  }) => {
    const configFile = join(profile, 'config.json');
    const logDir = join(profile, 'logs');
    await writeFile(configFile, JSON.stringify({ servers: names.map((name) => ({ name })) }));
    const server = new TestServer(configFile);
    await server.start();
    try {
      const chosen = ['--test', 'read-after-write', '--algorithm', 'raft', '--log-dir', logDir];
      const { status, err } = await runClient(['--url', server.url, ...chosen, ...args]);
      expect(status, err).toBe(0);
      if (notice === null) expect(err).not.toContain('The configuration has');
      else expect(err).toContain(notice);
      const traces = (await readdir(logDir)).filter((file) => file.endsWith('.trace.jsonl'));
      expect(traces.sort()).toEqual(names.slice(0, opened).map((name) => `${name}.trace.jsonl`));
    } finally {
      await server.stop();
    }
  });
