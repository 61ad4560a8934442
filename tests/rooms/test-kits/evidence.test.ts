import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestInfo } from '@playwright/test';
import { expect, onTestFinished, test } from 'vitest';
import type { TestNetwork } from '../../../src/rooms/test-kits/index.ts';
import { attachEvidence } from '../../../src/rooms/test-kits/playwright/evidence.ts';
import type { Pages } from '../../../src/rooms/test-kits/playwright/pages.ts';
import { SimulatedNetwork } from '../../../src/rooms/test-kits/simulated/network.ts';

/** The type and the content of each attachment, and the number of trace files. */
async function evidenceOf(play: (network: TestNetwork) => Promise<unknown>) {
  const network = new SimulatedNetwork({});
  const folder = mkdtempSync(join(tmpdir(), 'tabraft-evidence-'));
  onTestFinished(() => {
    network.close();
    rmSync(folder, { recursive: true });
  });
  await play(network);
  await network.session.flush();
  const attached: Record<string, [string, string]> = {};
  const info = {
    outputPath: (...parts: string[]) => join(folder, ...parts),
    attach: (name: string, { path, contentType }: { path: string; contentType: string }) =>
      (attached[name] = [contentType, readFileSync(path, 'utf8')]),
  };
  await attachEvidence(network as unknown as Pages, info as unknown as TestInfo);
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  return { attached, traces: files.filter((name) => name.endsWith('.trace.jsonl')).length };
}

test('a test report includes the faults, the history, its diagram and the traces', async () => {
  const { attached, traces } = await evidenceOf(async (network) => {
    const [a] = await network.openTabs(3, { app: 'test' });
    await network.nemesis(() => a.cluster.put('colour', 'teal'), { faults: ['slow'], seed: 7 });
  });
  expect(attached).toEqual({
    'nemesis.txt': ['text/plain', expect.stringMatching(/^\{ seed: 7 \}: slow/)],
    'history.html': ['text/html', expect.stringContaining('colour')],
    'history.jsonl': ['application/jsonl', expect.stringContaining('"teal"')],
    'trace.log': ['application/octet-stream', expect.stringContaining('# C runs in tab 3')],
  });
  expect(traces).toBe(3);
});

test('nothing is added to the test report if no tab has opened a cluster', async () => {
  expect(await evidenceOf(() => Promise.resolve())).toEqual({ attached: {}, traces: 0 });
});
