import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, goTo, openCluster, ROOT, test as base, TestServer, type Tab } from '../support/fixtures.ts';
import { kept } from '../support/offline.ts';

// What only a browser shows of a user's algorithm: its import into the worker, IndexedDB, and the places of errors.

const REGISTER = await readFile(join(ROOT, 'examples/algorithms/register.js'), 'utf8');

const test = base.extend<{ lab: { url: string; file: string; stop: () => Promise<void> } }>({
  lab: async ({ profile }, use) => {
    const file = join(profile, 'my (own) register.js');
    await writeFile(file, REGISTER);
    const server = new TestServer(undefined, undefined, file);
    await server.start();
    await use({ url: server.url, file, stop: () => server.stop() });
    await server.stop();
  },
});

const get = ({ page }: Tab, key: string, timeoutMs = 2000) =>
  page.evaluate(([k, ms]) => window.tabraft.custom.get(k, { timeoutMs: ms }), [key, timeoutMs] as const);
const put = ({ page }: Tab, key: string, value: string, timeoutMs = 2000) =>
  page.evaluate(([k, v, ms]) => window.tabraft.custom.put(k, v, { timeoutMs: ms }), [
    key,
    value,
    timeoutMs,
  ] as const);
const status = ({ page }: Tab) => page.evaluate(() => window.tabraft.custom.status());

function consoleOf({ page }: Tab): string[] {
  const lines: string[] = [];
  page.on('console', (message) => lines.push(message.text()));
  return lines;
}

test('a module keeps its values across reloads, obeys fault rules, and hangs only its own tab', async ({
  context,
  lab,
}) => {
  await writeFile(lab.file, REGISTER.replace('async get(key) {', "$& while (key === 'loop');"));
  const tabs = await openCluster(context, lab.url, 3);
  const [a, b, c] = tabs as [Tab, Tab, Tab];
  const instances = async () =>
    new Set((await Promise.all(tabs.map(status))).map((one) => one.outcome === 'ok' && one.instance)).size;
  await expect.poll(instances).toBe(1);
  await a.page.evaluate(() => window.tabraft.check.start());
  expect(await put(a, 'color', 'red')).toMatchObject({ outcome: 'ok' });
  expect(await a.get('color')).toEqual({ outcome: 'ok', value: null });

  await a.page.evaluate(() =>
    window.tabraft.faults.set({ id: 'x', kind: 'drop', messages: ['custom:store'] }),
  );
  expect(await put(b, 'size', 'large', 300)).toMatchObject({ outcome: 'unknown', code: 'timed-out' });
  await a.page.evaluate(() => window.tabraft.faults.clear());
  const trace = await b.page.evaluate(() => window.tabraft.trace.export('jsonl'));
  expect(trace).toContain('"message":"custom","facts":{"type":"queryResponse"');
  expect(trace).toMatch(/"act":"dropped","to":"[^"]+","message":"custom"/);

  await Promise.all(tabs.map((tab) => tab.reload()));
  await Promise.all(tabs.map((tab) => tab.ready()));
  await expect.poll(() => get(c, 'color')).toEqual({ outcome: 'ok', value: 'red' });

  const lines = consoleOf(c);
  const hang = /my \(own\) register\.js may be in an endless loop/;
  expect(await get(c, 'loop', 100)).toMatchObject({
    outcome: 'unknown',
    reason: expect.stringMatching(hang),
  });
  await expect.poll(async () => (await a.put('raft', 'runs')).outcome).toBe('ok');
  await expect.poll(() => lines.join('\n')).toMatch(hang);
  await c.page.evaluate(() => window.tabraft.node.restart());
  await expect.poll(() => get(c, 'color')).toEqual({ outcome: 'ok', value: 'red' });

  const { verdict, history } = await b.page.evaluate(() => window.tabraft.check.finish());
  expect(verdict).toBe('linearizable');
  expect(history).toContainEqual(expect.objectContaining({ type: 'info', f: 'put', key: 'custom:size' }));
  expect(history.at(-1)).toMatchObject({ type: 'ok', key: 'custom:color', value: 'red' });
});

test('each mistake in a module is reported with its place, and Raft keeps running', async ({
  context,
  lab,
}) => {
  const [tab] = (await openCluster(context, lab.url, 1)) as [Tab];
  const load = async (text: string | null): Promise<void> => {
    await (text === null ? rm(lab.file) : writeFile(lab.file, text));
    await tab.reload();
    await tab.ready();
  };
  const refusal = (reason: string) => ({
    outcome: 'failed',
    code: 'invalid',
    reason: expect.stringContaining(`my (own) register.js${reason}`),
  });
  const start = () => tab.page.evaluate(() => window.tabraft.check.start());
  await start();
  expect(await put(tab, 'color', 'red')).toMatchObject({ outcome: 'ok' });

  await load(`export default function start(node) {
    setTimeout(() => node.missing());
    node.on('map', () => new Map());
    return {
      get: (key) => node.storage.get(key),
      put: (key) => node.call(node.id, key, key === 'large' ? 'x'.repeat(2 ** 20) : null),
    };
  }`);
  expect(await get(tab, 'color')).toEqual({ outcome: 'ok', value: null });
  await expect(start()).rejects.toThrow('already running');
  await expect(tab.page.evaluate(() => window.tabraft.check.finish())).rejects.toThrow('emptied');
  await expect
    .poll(() => status(tab))
    .toMatchObject({ error: expect.stringMatching(/\.js:2:\d+: TypeError: node.missing is not a function/) });
  expect(await put(tab, 'map', '')).toMatchObject({
    reason: expect.stringMatching(/\.js:3:\d+: TypeError: the response to "map" is not JSON: .* Map$/),
  });
  expect(await put(tab, 'large', '')).toMatchObject({
    reason: expect.stringMatching(/\.js:6:\d+: RangeError: the message "large" has 1048578 bytes/),
  });

  await writeFile(
    join(lab.file, '../bugs.ts'),
    `export const BUGS: Record<string, (node: any) => Promise<unknown>> = {
      any: (node) => Promise.any([node.sleep(1).then((nothing: any) => nothing.oops)]),
      text: () => Promise.reject('no quorum'),
      async loop(node) { for (;;) await node.call(node.id, 'late', null, 1); },
    };`,
  );
  await load(`import { BUGS } from './bugs.ts';
    export default function start(node) {
      node.on('late', () => node.sleep(60_000));
      return { get: () => null, put(key) { console.log('bug', { key }); BUGS[key](node); } };
    }`);
  const lines = consoleOf(tab);
  for (const [bug, error] of Object.entries({
    any: /^bugs\.ts:2:\d+: TypeError: .*oops/,
    text: /register\.js: threw no quorum$/,
    loop: /^bugs\.ts:4:\d+: uncaught CallError: A did not answer "late" within 1 ms/,
  })) {
    const result = await tab.page.evaluate((key) => window.tabraft.custom.invoke('put', [key, '']), bug);
    expect(result).toEqual({ outcome: 'ok', result: null });
    await expect.poll(() => status(tab)).toMatchObject({ error: expect.stringMatching(error) });
  }
  expect(lines.join('\n')).toMatch(/^bug .*text/m);
  expect(await tab.page.evaluate(() => window.tabraft.trace.export('jsonl'))).toContain(
    String.raw`bug {\"key\":\"text\"}`,
  );

  await load('export default function start(node) {\n  return { get() { ) } };\n}');
  expect(await get(tab, 'color')).toEqual(refusal(':2:20: Unexpected ")"'));
  await load("import 'no-such-package';\nexport default () => {};");
  expect(await get(tab, 'color')).toEqual(refusal(':1:8: Could not resolve "no-such-package"'));
  await load(null);
  expect(await get(tab, 'color')).toEqual(refusal(': there is no such file'));
  expect(await tab.put('raft', 'runs')).toMatchObject({ outcome: 'ok' });
});

test.describe('with a service worker', () => {
  test.use({ serviceWorkers: 'allow' });

  test('the newest module that loaded runs offline, with its data', async ({ context, lab }) => {
    const [tab] = (await openCluster(context, lab.url, 1)) as [Tab];
    await writeFile(lab.file, `${REGISTER}// edited`);
    await tab.reload();
    await tab.ready();
    expect(await put(tab, 'color', 'red')).toMatchObject({ outcome: 'ok' });
    await kept(tab);
    await lab.stop();
    await (await context.newCDPSession(tab.page)).send('Network.clearBrowserCache');
    await tab.reload();
    await tab.ready();
    expect(await get(tab, 'color')).toEqual({ outcome: 'ok', value: 'red' });
  });
});

test('the page simulates a module in workers, so that one which hangs can be cancelled', async ({
  context,
  lab,
}) => {
  await writeFile(lab.file, REGISTER.replace('async get(key) {', '$& return held(key).value;'));
  const [tab] = (await openCluster(context, lab.url, 1)) as [Tab];
  const { page } = tab;
  await goTo(page, 'Inspect', 'Tests');
  const result = page.getByRole('status', { name: 'Result' });
  await page.getByRole('button', { name: 'Run test' }).press('Enter');
  await expect(result).toHaveText(/Failed\s+Simulation, with Yours\. Seed \d+ \(linearizability\)/);
  await expect(page.getByRole('region', { name: 'Repeat it in a terminal' })).toHaveText(
    /tabraft sim --algorithm 'my \(own\) register\.js' --from \d+ --seeds 1$/,
  );
  await expect(page.getByRole('region', { name: 'Report' })).toContainText('The operations that show it');
  await expect(page.getByRole('link', { name: 'Step through this run' })).toHaveAttribute('href', /#s=b/);

  await writeFile(lab.file, REGISTER.replace('async put(key, value) {', '$& for (;;);'));
  await tab.reload();
  await page.getByRole('button', { name: 'Run again' }).click();
  await expect.poll(() => page.workers().some((worker) => worker.url().includes('sweep-worker'))).toBe(true);
  await page.getByRole('button', { name: 'Cancel test' }).click();
  await expect(result).toContainText('Cancelled');
});
