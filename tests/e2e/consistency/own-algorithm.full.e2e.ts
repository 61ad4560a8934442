import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { chromium } from '@playwright/test';
import { CLASSIC } from '../../fixtures/algorithms/variants.ts';
import { CASPAXOS, edited, MISTAKES, REGISTER } from '../../support/algorithms.ts';
import { runClient, type ClientResult } from '../support/client-command.ts';
import { expect, ROOT, Tab, test, TestServer } from '../support/fixtures.ts';
import { LAUNCH } from '../support/launch.ts';

// The default run of `tabraft client` on a user's algorithm, in real tabs.

const RUNS = 5;

async function judge(text: string, directory: string, ...flags: string[]): Promise<ClientResult> {
  test.setTimeout(900_000);
  const file = join(directory, 'mine.js');
  await writeFile(file, text);
  return runClient(['--algorithm', file, '--log-dir', directory, ...flags]);
}

for (const [name, text, hasCas] of [
  ['the example', REGISTER, false],
  ['CASPaxos', CASPAXOS, true],
] as const)
  test(`${name} passes`, async ({ profile }) => {
    const { status, reports, err } = await judge(text, profile);
    expect(status, err).toBe(0);
    expect(reports.at(-1)?.name).toBe('performance');
    expect(reports.some((report) => report.name === 'state-machine')).toBe(hasCas);
  });

for (const [name, { text, caughtBy }] of Object.entries(MISTAKES))
  for (let run = 1; run <= RUNS; run += 1)
    test(`${name} fails (run ${run} of ${RUNS})`, async ({ profile }) => {
      const { status, reports, err } = await judge(text, profile, '--test', caughtBy);
      expect(reports.at(-1), err).toMatchObject({ passed: false, verdict: 'not linearizable' });
      expect(err).toMatch(
        /the shortest wrong part[^]*again: .*--algorithm \S*mine\.js --test \S+ --seed \d+/,
      );
      expect(status).toBe(1);
    });

test('the simulation comes first, and ends the run at a wrong Raft', async ({ profile }) => {
  const { status, reports, err } = await judge(CLASSIC['forgets-vote'] ?? '', profile);
  expect(reports, err).toMatchObject([{ name: 'simulation', passed: false }]);
  expect(err).toMatch(new RegExp(`again: .*sim.* --algorithm \\S*mine\\.js --from ${reports[0]?.seed} `));
  expect(status).toBe(1);
});

test('an inconclusive test does not skip the rest, and gives no verdict', async ({ profile }) => {
  const { status, reports } = await judge('export default (node) => node.no.n;', profile);
  expect([status, reports.at(0)?.name, reports.at(-1)?.name]).toEqual([2, 'simulation', 'performance']);
});

for (const start of ['function start(node) {', 'async put(key, value) {'])
  test(`an endless loop after "${start}" ends the run with an explanation`, async ({ profile }) => {
    const { status, err } = await judge(edited(REGISTER, [start, `${start} for (;;);`]), profile);
    expect(err).toContain('mine.js may be in an endless loop');
    expect(status).toBe(1);
  });

test('a module that fills the disk has its writes refused, and does not stop Raft', async ({ profile }) => {
  const server = new TestServer(undefined, undefined, join(ROOT, 'examples/algorithms/register.js'));
  await server.start();
  const device = await chromium.launchPersistentContext(profile, { ...LAUNCH, serviceWorkers: 'block' });
  try {
    const tab = await Tab.open(device, `${server.url}?trace=off`, async (page) => {
      const quota = { origin: new URL(server.url).origin, quotaSize: 20e6 };
      await (await device.newCDPSession(page)).send('Storage.overrideQuotaForOrigin', quota);
    });
    await tab.ready();
    expect(await tab.put('raft', 'a long value')).toMatchObject({ outcome: 'ok' });
    await expect
      .poll(() => tab.page.evaluate(async () => (await navigator.storage.estimate()).usage), {
        message: 'the reserve',
        timeout: 30_000,
      })
      .toBeGreaterThan(4e6);
    const refusal = await tab.page.evaluate(async () => {
      for (let number = 0; number < 1000; number += 1) {
        const noise = btoa(String.fromCharCode(...crypto.getRandomValues(new Uint8Array(45_000))));
        const result = await window.tabraft.custom.put(`key ${number}`, noise);
        if (result.outcome !== 'ok') return result;
      }
      return null;
    });
    expect(refusal).toMatchObject({ outcome: 'failed', code: 'too-large' });
    expect(await tab.put('raft', 'short')).toMatchObject({ outcome: 'ok' });
    await tab.reload();
    await tab.ready();
    expect(await tab.page.evaluate(() => window.tabraft.custom.get('key 0'))).toMatchObject({
      outcome: 'ok',
      value: expect.any(String),
    });
    expect(await tab.get('raft')).toEqual({ outcome: 'ok', value: 'short' });
  } finally {
    await device.close();
    await server.stop();
  }
});
