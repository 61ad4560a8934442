import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from 'esbuild';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { CLASSIC } from '../../fixtures/algorithms/variants.ts';
import { edited, REGISTER } from '../../support/algorithms.ts';
import { gateSample } from '../../support/gate-sample.ts';

const ROOT = join(import.meta.dirname, '../../..');
const folder = mkdtempSync(join(tmpdir(), 'tabraft-sim-'));
// Inside the checkout, so that the bundles find its packages.
const built = mkdtempSync(join(ROOT, 'node_modules/.sim-'));

// Each case starts three processes, which would each compile the sources.
beforeAll(async () => {
  const options = { bundle: true, format: 'esm', platform: 'node', packages: 'external' } as const;
  const contents = `import { runSim } from './src/cli/commands/sim.ts';
    import { NODE_WORKLOADS } from './src/sim/workloads.ts';
    import { HOME } from './src/cli/commands/home/checkout.ts';
    HOME.simWorker = new URL('worker.mjs', import.meta.url);
    await runSim(NODE_WORKLOADS);`;
  await build({ ...options, stdin: { contents, resolveDir: ROOT }, outfile: join(built, 'sim.mjs') });
  const worker = join(ROOT, 'src/cli/commands/sim-worker.ts');
  await build({ ...options, entryPoints: [worker], outfile: join(built, 'worker.mjs') });
});
afterAll(() => {
  for (const path of [folder, built]) rmSync(path, { recursive: true });
});

function sim(files: string | Record<string, string>, ...flags: string[]) {
  const entries = Object.entries(typeof files === 'string' ? { 'mine.js': files } : files);
  for (const [name, text] of entries) writeFileSync(join(folder, name), text);
  const args = [join(built, 'sim.mjs'), '--algorithm', entries[0]?.[0] ?? '', ...flags];
  return new Promise<{ status: unknown; out: string; errors: string }>((resolve) => {
    execFile(process.execPath, args, { cwd: folder, maxBuffer: 2 ** 26 }, (error, out, errors) =>
      resolve({ status: error?.code ?? 0, out, errors }),
    );
  });
}

/** The example register, with this code on line 1 and run at each start. */
const registerThat = (code: string): string =>
  `function extra(node) { ${code} }\n${edited(REGISTER, ["node.on('query'", "extra(node); node.on('query'"])}`;

test('a correct module passes, and the report says what was tried and that it is no proof', async () => {
  const { status, out } = await sim(REGISTER, '--seeds', '20');
  expect(out).toMatch(/Faults: .*\d+ crashes.*\nOperations: \d+.*\nMessages: .* per operation\nLatency: /);
  expect([status, out]).toEqual([0, expect.stringMatching(/PASSED: 20 seeds .* no proof/)]);
});

test('a wrong Raft fails with a shrunk run, and the printed command repeats the report exactly', async () => {
  const text = CLASSIC['local-reads'] ?? '';
  const { status, out } = await sim(text);
  expect(status).toBe(1);
  for (const part of [
    /ms {2}A +B +C/,
    /o-+>/,
    /\n {2}A: \{"role":/,
    /ms: . leads term/,
    /get\("\w+"\) returned/,
  ])
    expect(out).toMatch(part);
  const [, kept, drawn] = /needs (\d+) of its (\d+)/.exec(out) ?? [];
  expect(Number(kept)).toBeLessThan(Math.min(15, Number(drawn)));
  const flags = /To repeat it: .*mine\.js (.*)/.exec(out)?.[1]?.split(' ') ?? [];
  const withoutErrors = (report: string) => report.replace(/\nThe module has thrown[^]*?\n\n/, '\n');
  expect(withoutErrors((await sim(text, ...flags)).out)).toBe(withoutErrors(out));
  expect(JSON.parse((await sim(text, ...flags, '--json')).out)).toMatchObject({
    verdict: 'failed',
    seed: Number(flags[1]),
    failure: { property: 'linearizability', isRepeatable: true },
  });
});

test('an error in an imported TypeScript file names that file and its line', async () => {
  const main = `import { valueOf } from './values.ts';\nexport default () => ({ get: (key: string) => valueOf(key), put() {} });`;
  const values = 'type Key = string;\n\nexport const valueOf = (key: Key): string => (key as any).a.b;';
  const { status, out } = await sim({ 'main.ts': main, 'values.ts': values });
  expect([status, out]).toEqual([1, expect.stringMatching(/FAILED: .*values\.ts:3:\d+: TypeError/)]);
});

test('a mistyped message type names the line that sent it', async () => {
  const { status, out } = await sim(registerThat('node.send("B", "typo")'));
  expect([status, out]).toEqual([1, expect.stringMatching(/mine\.js:1:\d+: .* no handler for "typo"/)]);
});

test.each(
  gateSample(1, [
    ['an endless loop', 'setTimeout(() => { for (;;); }, 3000)', /mine\.js:1:\d+: .* endless loop/],
    ['an endless chain of promises', '(async () => { for (;;) await null; })()', /endless chain of promises/],
    [
      'an endless chain of timers',
      'const spin = () => setTimeout(spin); spin()',
      /:1:\d+: .* endless chain of timers/,
    ],
    ['timers that multiply', 'const two = () => [setTimeout(two, 5), setTimeout(two, 5)]; two()', /multiply/],
    [
      'runaway memory',
      'const all = []; setInterval(() => all.push(new Array(1e6).fill(1)), 1)',
      /more than 512 MB/,
    ],
  ]),
)('%s ends without a verdict, and names the cause', async (_, code, cause) => {
  const { status, out } = await sim(registerThat(code));
  expect([status, out]).toEqual([2, expect.stringMatching(cause)]);
});

test('an unhandled rejection is reported, and fails the module if it is a mistake in the code', async () => {
  const loop =
    'node.on("beat", () => {}); (async () => { for (;;) { await node.call("B", "beat"); await node.sleep(200); } })()';
  const timedOut = await sim(registerThat(loop), '--seeds', '10');
  expect([timedOut.status, timedOut.out]).toEqual([
    0,
    expect.stringMatching(/:1:\d+: uncaught .* did not answer/),
  ]);
  const broken = await sim(registerThat('node.sleep(3000).then((nothing) => nothing.term)'));
  expect([broken.status, broken.out]).toEqual([
    1,
    expect.stringMatching(/FAILED: seed 1 .*:1:\d+: TypeError/),
  ]);
});

test.each([
  ['export default (', [], /^mine\.js:1:17: Unexpected end of file/],
  ['export default () => ({ get() {} })', [], /must return an object with the functions get and put/],
  [REGISTER, ['--mutant', 'x'], /--mutant cannot be used with a module/],
  [REGISTER, ['--trace', '--seeds', '2'], /--trace prints one seed/],
])('bad input %# ends with status 2 and names the cause', async (text, flags, cause) => {
  const { status, out, errors } = await sim(text, ...flags);
  expect([status, out + errors]).toEqual([2, expect.stringMatching(cause)]);
});
