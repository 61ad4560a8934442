import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { installPackage } from '../../../scripts/testing/install-package.mjs';
import { expect, ROOT, test } from '../support/fixtures.ts';

const run = promisify(execFile);

test('the package’s types and metadata match its contents', async () => {
  test.setTimeout(600_000); // npm and two builds, on a machine that may be busy
  const { tarball, fromTarball: folder } = await installPackage();
  await writeFile(
    join(folder, 'types.mts'),
    `import { createServer } from 'node:http';
import { createSignalingServer, type SignalingHealth } from 'tabraft/signaling';
const health: SignalingHealth = createSignalingServer({ server: createServer(), limits: { rooms: 1 } }).health();
// @ts-expect-error There is no such limit.
createSignalingServer({ limits: { room: health.rooms } });
`,
  );
  await writeFile(
    join(folder, 'library.mts'),
    `import { openCluster, ClusterError, type Cluster } from 'tabraft';
await using texts: Cluster = await openCluster({ app: 'texts' });
const text: string | undefined = (await texts.get('a'))?.value;
// @ts-expect-error Without a codec, values are texts.
await texts.put('a', 1);
const seats = await openCluster<{ guest: string }>({ app: 'seats', codec: 'json' });
for await (const { value } of seats.watch({ prefix: '' })) console.log(text, value?.guest);
const codec = { encode: (day: Date) => day.toISOString(), decode: (text: string) => new Date(text) };
const days = await openCluster({ app: 'days', codec });
const { applied } = await days.transact({ if: [{ key: 'a', value: null }], then: [{ put: 'a', value: new Date() }] });
// @ts-expect-error A day is no text.
if (applied) await days.put('a', 'today');
const outcome: 'failed' | 'unknown' = new ClusterError('closed', 'failed', '').outcome;
days.dispatchEvent(new Event(outcome));
import { withActions } from 'tabraft/actions';
const { run } = withActions(seats, { version: 1, actions: { guestOf: async (tx, seat: string) => (await tx.get(seat))?.value.guest } });
const guest: string | undefined = await run('guestOf', 'seat/1');
// @ts-expect-error A seat is no number.
await run('guestOf', guest?.length);
import type { Entry } from 'tabraft';
import { openGuest, ClusterError as GuestError } from 'tabraft/guest';
const visitor = await openGuest<{ guest: string }>({ app: 'seats', codec: 'json', invitation: '' });
const entry: Entry<{ guest: string }> | null = await visitor.get('seat/1');
const error: ClusterError = new GuestError('forbidden', 'failed', entry?.key ?? '');
const count: number = await withActions(visitor, { version: 1, actions: { count: () => error.code.length } }).run('count');
// @ts-expect-error A guest cannot write.
await visitor.put('count', count);
import type { WriteResult } from 'tabraft/lab';
const written: WriteResult = await window.tabraft.abd.put('a', 'b');
// @ts-expect-error There is no such fault.
await window.tabraft.faults.set({ id: written.outcome, kind: 'lose' });
`,
  );
  await writeFile(
    join(folder, 'guest.mts'),
    `import { openGuest } from 'tabraft/guest';
await using guest = await openGuest({ app: 'texts', invitation: '' });
const text: string | undefined = (await guest.get('a'))?.value;
`,
  );
  const compilerOptions = { noEmit: true, strict: true, module: 'nodenext', target: 'es2022', types: [] };
  for (const name of ['library', 'guest'])
    await writeFile(
      join(folder, `${name}.json`),
      JSON.stringify({ compilerOptions, files: [`${name}.mts`] }),
    );
  const packages = join(ROOT, 'node_modules');
  const types = ['--types', 'node', '--typeRoots', join(packages, '@types')];
  const checks = [
    ['publint/src/cli.js', tarball, '--strict'],
    // Modules only: Node 20.19 and newer can `require` them, too.
    ['@arethetypeswrong/cli/dist/index.js', tarball, '--profile', 'esm-only'],
    ['typescript/bin/tsc', '--noEmit', '--strict', '--module', 'nodenext', ...types, 'types.mts'],
    // As an app has it: without the types of Node, and with those of the package checked.
    ['typescript/bin/tsc', '--project', 'library.json'],
    ['typescript/bin/tsc', '--project', 'guest.json'],
  ] as const;
  const complaints = await Promise.all(
    checks.map(([cli, ...args]) =>
      run(process.execPath, [join(packages, cli), ...args], { cwd: folder }).then(
        () => null,
        (error: unknown) => {
          const { stdout, stderr } = error as { stdout: string; stderr: string };
          return stdout + stderr;
        },
      ),
    ),
  );
  expect(complaints).toEqual(checks.map(() => null));
});
