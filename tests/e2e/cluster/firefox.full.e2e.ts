import type { TraceEvent } from '../../../src/instruments/trace/events/event.ts';
import { parseTrace } from '../../../src/instruments/trace/events/lines.ts';
import { agreedLeader, directTo, expect, openCluster, type ScriptedTab } from '../support/fixtures.ts';
import { firefoxPath, FirefoxTab, openFirefoxCluster, test } from '../support/firefox.ts';
import { missingWrites, Writer } from '../support/writer.ts';

test.skip(firefoxPath === undefined, 'No Firefox is installed.');

async function expectWorkerChannels(tabs: readonly ScriptedTab[]): Promise<void> {
  for (const tab of tabs) {
    await directTo(tab, tabs.length - 1);
    const channels = (await tab.status()).peers.map(({ channel }) => channel);
    expect(channels).toEqual(Array(tabs.length - 1).fill('worker'));
  }
}

/** Writes through each tab, and reads it in all. */
async function expectAgreement(tabs: readonly ScriptedTab[], round: string): Promise<void> {
  for (const [at, writer] of tabs.entries()) {
    const value = `${round}, by tab ${at}`;
    expect(await writer.put('key', value, 30_000)).toMatchObject({ outcome: 'ok' });
    for (const reader of tabs) expect(await reader.get('key')).toEqual({ outcome: 'ok', value });
  }
}

/** The events that the tab's node has recorded since its start. */
async function eventsOf(tab: ScriptedTab): Promise<TraceEvent[]> {
  return parseTrace(await tab.page.evaluate(() => window.tabraft.trace.export('jsonl'))).events;
}

async function nameOf(tab: ScriptedTab): Promise<string> {
  const { name } = await tab.status();
  if (name === null) throw new Error('the tab has no name yet');
  return name;
}

test('Firefox tabs form a cluster, and recover after a reload and after the leader’s tab closes', async ({
  firefox,
  server,
}) => {
  const tabs = await openFirefoxCluster(firefox, server.url, 3);
  await expectWorkerChannels(tabs);
  await expectAgreement(tabs, 'formed');

  let available: readonly FirefoxTab[] = tabs;
  const writer = new Writer('write', () => available);
  for (const tab of tabs) {
    const { memberId } = await tab.status();
    available = tabs.filter((other) => other !== tab);
    const atReload = writer.acknowledged.size;
    await tab.reload();
    expect((await tab.ready()).memberId).toBe(memberId);
    await expect.poll(() => writer.acknowledged.size).toBeGreaterThan(atReload + 20);
  }

  const leader = await agreedLeader(tabs);
  const before = await leader.status();
  available = tabs.filter((tab) => tab !== leader);
  await leader.firefoxPage.close();
  const successor = await agreedLeader(available);
  expect((await successor.status()).term).toBeGreaterThan(before.term);
  const atElection = writer.acknowledged.size;
  await expect.poll(() => writer.acknowledged.size).toBeGreaterThan(atElection + 20);
  await writer.stop();

  const reopened = await FirefoxTab.open(firefox, server.url);
  expect((await reopened.ready()).memberId).toBe(before.memberId);
  for (const tab of [...available, reopened])
    expect(await missingWrites(tab, writer.acknowledged)).toEqual([]);
});

test('Firefox tabs obey fault rules, and a paused or crashed node catches up', async ({
  firefox,
  server,
}) => {
  const tabs = await openFirefoxCluster(firefox, server.url, 3);
  const leader = await agreedLeader(tabs);
  const [first, second] = tabs.filter((tab) => tab !== leader);
  if (first === undefined || second === undefined) throw new Error('three tabs');
  const { term } = await leader.status();

  // One script does both, because the leader soon gives up without a majority, and then rejects the write.
  const write = await leader.page.evaluate(
    async (name) => {
      await window.tabraft.faults.preset('isolate', name);
      return window.tabraft.raft.put('key', 'never', { timeoutMs: 1000 });
    },
    await nameOf(leader),
  );
  expect(write).toMatchObject({ outcome: 'unknown' });
  const successor = await agreedLeader([first, second]);
  expect((await successor.status()).term).toBeGreaterThan(term);
  expect(await first.put('key', 'by the majority', 30_000)).toMatchObject({ outcome: 'ok' });
  await leader.page.evaluate(() => window.tabraft.faults.clear());
  await agreedLeader(tabs);
  await expect.poll(() => leader.get('key')).toEqual({ outcome: 'ok', value: 'by the majority' });

  const name = await nameOf(first);
  await second.page.evaluate((who) => window.tabraft.node.pause(who), name);
  expect(await second.put('key', 'during the pause', 30_000)).toMatchObject({ outcome: 'ok' });
  expect(await first.get('key', 'local')).toEqual({ outcome: 'ok', value: 'by the majority' });
  await second.page.evaluate((who) => window.tabraft.node.resume(who), name);
  await expect.poll(() => first.get('key', 'local')).toEqual({ outcome: 'ok', value: 'during the pause' });

  await second.page.evaluate((who) => window.tabraft.node.crash(who), name);
  expect((await first.status()).role).toBe('stopped');
  expect(await second.put('key', 'after the crash', 30_000)).toMatchObject({ outcome: 'ok' });
  await first.page.evaluate(() => window.tabraft.node.restart());
  await first.ready();
  expect(await first.get('key')).toEqual({ outcome: 'ok', value: 'after the crash' });
});

test('crashing a remote node succeeds in Firefox, even if the connection closes before the response', async ({
  firefox,
  server,
}) => {
  const [caller, target] = await openFirefoxCluster(firefox, server.url, 2);
  if (caller === undefined || target === undefined) throw new Error('two tabs');
  await expectWorkerChannels([caller, target]);
  const name = await nameOf(target);
  // The page stalls as on a busy machine, so the worker's data channel closes first.
  await target.page.evaluate(() => {
    const terminate = Reflect.get(Worker.prototype, 'terminate');
    Worker.prototype.terminate = function () {
      Worker.prototype.terminate = terminate;
      this.terminate();
      const until = performance.now() + 500;
      while (performance.now() < until);
    };
  });
  await caller.page.evaluate((who) => window.tabraft.node.crash(who), name);
  expect((await target.status()).role).toBe('stopped');
});

test('Firefox and Chromium form one cluster, and each of them leads it', async ({
  context: chromium,
  firefox,
  server,
}) => {
  const [founder] = await openCluster(chromium, server.url, 1);
  if (founder === undefined) throw new Error('one tab');
  const guests = await openFirefoxCluster(firefox, await founder.link(), 2);
  const tabs: readonly ScriptedTab[] = [founder, ...guests];
  await expectWorkerChannels(tabs);
  const [guest] = guests;
  if (guest === undefined) throw new Error('two guests');
  for (const next of [guest, founder]) {
    const name = await nameOf(next);
    if ((await next.status()).role !== 'leader')
      expect(
        await founder.page.evaluate((to) => window.tabraft.raft.transferLeadership(to), name),
      ).toMatchObject({ outcome: 'ok' });
    expect(await agreedLeader(tabs)).toBe(next);
    await expectAgreement(tabs, `${name} leads`);
  }
  await founder.page.close();
  await agreedLeader(guests);
  await expectAgreement(guests, 'Chromium is gone');
});

test('the lab works in a Firefox private window, which has no OPFS', async ({ privateFirefox, server }) => {
  const tabs = await openFirefoxCluster(privateFirefox, server.url, 3);
  const [tab] = tabs;
  if (tab === undefined) throw new Error('three tabs');
  const directory = await tab.page.evaluate(() =>
    navigator.storage.getDirectory().then(
      () => 'opened',
      (error: unknown) => (error as Error).name,
    ),
  );
  expect(directory).toBe('SecurityError');
  await expectAgreement(tabs, 'private');

  const { memberId } = await tab.status();
  const earlier = await eventsOf(tab);
  expect(earlier.map(({ kind }) => kind)).toContain('commit');
  await tab.reload();
  expect((await tab.ready()).memberId).toBe(memberId);
  const [start] = await eventsOf(tab);
  // Other nodes order events by these numbers, so none may come twice.
  expect(start?.seq).toBeGreaterThan(Math.max(...earlier.map(({ seq }) => seq)));

  // It rejects if something could not be wiped.
  await tab.page.evaluate(() => window.tabraft.node.wipe());
  expect((await tab.ready()).memberId).not.toBe(memberId);
  expect(await tab.get('key')).toMatchObject({ outcome: 'ok', value: 'private, by tab 2' });
});

test('a Firefox tab crashes and restarts another node in quick succession', async ({ firefox, server }) => {
  const [caller, target] = await openFirefoxCluster(firefox, server.url, 2);
  if (caller === undefined || target === undefined) throw new Error('two tabs');
  const name = await nameOf(target);
  // The crash ends the connection a few milliseconds later. These pauses send the restart before and after that.
  for (const pauseMs of [0, 5, 20, 50]) {
    await expectWorkerChannels([caller, target]);
    await caller.page.evaluate(
      async ({ who, ms }) => {
        await window.tabraft.node.crash(who);
        await new Promise((resolve) => setTimeout(resolve, ms));
        await window.tabraft.node.restart(who);
      },
      { who: name, ms: pauseMs },
    );
    await expect.poll(async () => (await target.status()).role).not.toBe('stopped');
    await expectAgreement([caller, target], `restarted after ${pauseMs} ms`);
  }

  await caller.page.evaluate(async (who) => {
    await window.tabraft.node.restart(who);
    await window.tabraft.node.crash(who);
  }, name);
  expect((await target.status()).role).toBe('stopped');
});
