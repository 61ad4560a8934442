// Each test opens three tabs of the lab, and controls them through `window.tabraft` (docs/lab-api.md).
// Run this file with `npm run test:e2e -- consistency.spec`, or copy it to write your own tests.

import { expect, test, type BrowserContext, type Page } from '@playwright/test';
import type { Algorithm, Consistency, LabInstruction } from 'tabraft/lab';

const ALGORITHMS: Algorithm[] = ['raft', 'abd'];
const OK = { outcome: 'ok' };

test.describe.configure({ mode: 'parallel' });
test.use({ contextOptions: { reducedMotion: 'reduce' } }); // Animations only cost CPU time here.

/** Opens the members A, B and C. Each test has its own browser context, and therefore its own cluster. */
async function openThreeTabs(context: BrowserContext): Promise<Record<'A' | 'B' | 'C', Page>> {
  const tabs = { A: await context.newPage(), B: await context.newPage(), C: await context.newPage() };
  for (const tab of Object.values(tabs)) {
    await tab.goto('/');
    await tab.waitForFunction(() => 'tabraft' in window);
    await tab.evaluate(() => window.tabraft.ready());
  }
  // ABD tolerates a failure once all three tabs are replicas.
  for (const tab of Object.values(tabs)) {
    const replicas = () => tab.evaluate(async () => (await window.tabraft.status()).registers.ready);
    await expect.poll(replicas).toHaveLength(3);
  }
  return tabs;
}

for (const algorithm of ALGORITHMS) {
  test(`read-after-write (${algorithm}): every tab sees a completed write`, async ({ context }) => {
    const { A, B, C } = await openThreeTabs(context);

    for (const writer of [A, B, C]) {
      // Create, update and delete the key.
      for (const value of ['red', 'blue', null]) {
        const write = await writer.evaluate(
          ({ algorithm, value }) => window.tabraft[algorithm].put('colour', value),
          { algorithm, value },
        );
        expect(write).toMatchObject(OK);

        for (const reader of [A, B, C]) {
          const read = await reader.evaluate((api) => window.tabraft[api].get('colour'), algorithm);
          expect(read).toEqual({ outcome: 'ok', value });
        }
      }
    }
  });

  test(`fault-tolerant linearizability (${algorithm}): no read is stale`, async ({ context }) => {
    const { A, B } = await openThreeTabs(context);
    expect(await A.evaluate((api) => window.tabraft[api].put('colour', 'red'), algorithm)).toMatchObject(OK);

    // Cut off A, which is Raft's first leader. It cannot know whether red is still current, so it must not answer.
    const isolatedRead = await A.evaluate(async (api) => {
      await window.tabraft.faults.preset('isolate', 'A');
      return window.tabraft[api].get('colour', { timeoutMs: 1000 });
    }, algorithm);
    expect(isolatedRead.outcome, 'a read without a quorum').not.toBe('ok');

    // B and C are a majority. The timeout leaves Raft time for an election.
    const write = await B.evaluate(
      (api) => window.tabraft[api].put('colour', 'blue', { timeoutMs: 30_000 }),
      algorithm,
    );
    expect(write).toMatchObject(OK);

    // A has missed that write, but its very first read must return it.
    const healedRead = await A.evaluate(async (api) => {
      await window.tabraft.faults.clear();
      return window.tabraft[api].get('colour', { timeoutMs: 30_000 });
    }, algorithm);
    expect(healedRead).toEqual({ outcome: 'ok', value: 'blue' });
  });

  test(`eventual consistency (${algorithm}): an isolated tab catches up`, async ({ context }) => {
    const { A, B, C } = await openThreeTabs(context);

    await A.evaluate(() => window.tabraft.faults.preset('isolate', 'C'));
    expect(await A.evaluate((api) => window.tabraft[api].put('colour', 'red'), algorithm)).toMatchObject(OK);
    expect(await B.evaluate((api) => window.tabraft[api].put('colour', 'blue'), algorithm)).toMatchObject(OK);

    // Raft can read a tab's own replica, which may be stale. ABD always asks a quorum.
    const read =
      algorithm === 'raft'
        ? () => window.tabraft.raft.get('colour', { consistency: 'local' })
        : () => window.tabraft.abd.get('colour', { timeoutMs: 1000 });
    expect(await C.evaluate(read)).not.toMatchObject({ value: 'blue' });

    await A.evaluate(() => window.tabraft.faults.clear());
    for (const tab of [A, B, C]) {
      await expect.poll(() => tab.evaluate(read)).toEqual({ outcome: 'ok', value: 'blue' });
    }
  });
}

test('Fibonacci state machine: concurrent tabs apply each step exactly once', async ({ context }) => {
  const { A, B, C } = await openThreeTabs(context);
  expect(await A.evaluate(() => window.tabraft.raft.put('fibonacci', '0 1'))).toMatchObject(OK);

  // This runs in each tab. The compare-and-swap fails if another tab was faster.
  const appendThreeNumbers = async () => {
    let appended = 0;
    while (appended < 3) {
      const read = await window.tabraft.raft.get('fibonacci');
      if (read.outcome !== 'ok' || read.value === null) throw new Error(JSON.stringify(read));
      const numbers = read.value.split(' ');
      const next = Number(numbers.at(-2)) + Number(numbers.at(-1));
      const swap = await window.tabraft.raft.cas('fibonacci', read.value, `${read.value} ${next}`);
      if (swap.outcome === 'ok') appended += 1;
      else if (swap.code !== 'assertion') throw new Error(swap.reason);
    }
  };
  await Promise.all([A, B, C].map((tab) => tab.evaluate(appendThreeNumbers)));

  for (const tab of [A, B, C]) {
    const read = await tab.evaluate(() => window.tabraft.raft.get('fibonacci'));
    expect(read).toEqual({ outcome: 'ok', value: '0 1 1 2 3 5 8 13 21 34 55' });
  }
});

/** Runs in a tab. Ada pays Bob, unless another tab was faster. Any call may fail or have an unknown outcome. */
async function payTen(options: { consistency: Consistency; timeoutMs: number }): Promise<void> {
  const { raft } = window.tabraft;
  const [ada, bob] = await Promise.all([raft.get('ada', options), raft.get('bob', options)]);
  if (ada.outcome !== 'ok' || bob.outcome !== 'ok') return;
  const payment: LabInstruction[] = [
    { op: 'ASSERT', key: 'ada', val: ada.value },
    { op: 'ASSERT', key: 'bob', val: bob.value },
    { op: 'SET', key: 'ada', val: String(Number(ada.value) - 10) },
    { op: 'SET', key: 'bob', val: String(Number(bob.value) + 10) },
  ];
  await raft.transact(payment, options);
}

for (const consistency of ['linearizable', 'local'] as const) {
  const expected = consistency === 'local' ? 'not linearizable' : 'linearizable';
  test(`bank transfers under faults are ${expected} with ${consistency} reads`, async ({ context }, info) => {
    const { A, B, C } = await openThreeTabs(context);
    const transfer = (tab: Page, timeoutMs = 10_000) => tab.evaluate(payTen, { consistency, timeoutMs });

    await A.evaluate(() => window.tabraft.check.start());
    await A.evaluate(() => window.tabraft.faults.preset('isolate', 'C'));
    await Promise.all([transfer(A), transfer(B)]);
    await transfer(C, 500); // C has missed those transfers.
    await A.evaluate(() => window.tabraft.faults.clear().then(() => window.tabraft.node.crash()));
    await Promise.all([transfer(A), transfer(B), transfer(C)]);
    await A.reload();
    await A.waitForFunction(() => 'tabraft' in window);
    await Promise.all([transfer(A), transfer(B), transfer(C)]);
    const { states } = await B.evaluate(() => window.tabraft.raft.states(['ada', 'bob']));

    const { verdict, explanation, html } = await A.evaluate(() => window.tabraft.check.finish());
    await info.attach('history.html', { body: html, contentType: 'text/html' });
    expect(verdict, explanation.join('\n')).toBe(expected);
    expect(Number(states['ada']) + Number(states['bob'])).toBe(0);
    expect(Number(states['bob'])).toBeGreaterThan(0);
  });
}

test('persistence: Raft and ABD keep their data through a reload of all tabs', async ({ context }) => {
  const { A, B, C } = await openThreeTabs(context);
  expect(await A.evaluate(() => window.tabraft.raft.put('colour', 'red'))).toMatchObject(OK);
  expect(await B.evaluate(() => window.tabraft.abd.put('colour', 'blue'))).toMatchObject(OK);

  // Stop all nodes first, so that none can recover from another's memory.
  for (const tab of [A, B, C]) await tab.evaluate(() => window.tabraft.node.pause());
  await Promise.all([A, B, C].map((tab) => tab.reload()));

  for (const tab of [A, B, C]) {
    await tab.waitForFunction(() => 'tabraft' in window);
    const reads = await tab.evaluate(async () => {
      await window.tabraft.ready();
      return [await window.tabraft.raft.get('colour'), await window.tabraft.abd.get('colour')];
    });
    expect(reads).toMatchObject([{ value: 'red' }, { value: 'blue' }]);
  }
});
