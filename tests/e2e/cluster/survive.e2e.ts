import { agreedLeader, expect, test, type Tab } from '../support/fixtures.ts';
import { shareCluster } from '../support/shared-cluster.ts';
import { missingWrites, Writer } from '../support/writer.ts';

const cluster = shareCluster();

test('the cluster survives reloading each tab in turn during continuous writes', async () => {
  const tabs = await cluster.tabs();
  let available: readonly Tab[] = tabs;
  const writer = new Writer('reload', () => available);
  for (const tab of tabs) {
    const before = await tab.status();
    const atReload = writer.acknowledged.size;
    available = tabs.filter((other) => other !== tab);
    await tab.reload();
    expect((await tab.ready()).memberId).toBe(before.memberId);
    await expect.poll(() => writer.acknowledged.size).toBeGreaterThan(atReload + 20);
  }
  await writer.stop();
  for (const tab of tabs) expect(await missingWrites(tab, writer.acknowledged)).toEqual([]);
  const logs = await Promise.all(tabs.map((tab) => tab.log()));
  expect(logs[1]).toEqual(logs[0]);
  expect(logs[2]).toEqual(logs[0]);
});

test('the leader’s tab rejoins as the same member after it is closed and reopened', async () => {
  const tabs = await cluster.tabs();
  const leader = await agreedLeader(tabs);
  const before = await leader.status();
  expect(await leader.put('before', '1')).toMatchObject({ outcome: 'ok' });
  await leader.page.close();

  const rest = tabs.filter((tab) => tab !== leader);
  const successor = await agreedLeader(rest);
  expect((await successor.status()).term).toBeGreaterThan(before.term);
  for (const tab of rest)
    expect(await tab.put(`after-${rest.indexOf(tab)}`, '2')).toMatchObject({ outcome: 'ok' });

  const reopened = (await cluster.tabs()).find((tab) => !tabs.includes(tab));
  if (reopened === undefined) throw new Error('a new tab');
  const status = await reopened.ready();
  expect(status.memberId).toBe(before.memberId);
  expect(status.name).toBe(before.name);
  expect(await reopened.get('after-1')).toEqual({ outcome: 'ok', value: '2' });
  expect(await reopened.get('before', 'local')).toEqual({ outcome: 'ok', value: '1' });
});

test('the cluster survives a crash of the leader’s tab', async () => {
  const tabs = await cluster.tabs();
  const leader = await agreedLeader(tabs);
  const { memberId } = await leader.status();
  const rest = tabs.filter((tab) => tab !== leader);
  const writer = new Writer('crash', () => rest);
  await expect.poll(() => writer.acknowledged.size).toBeGreaterThan(20);
  await leader.page.goto('chrome://crash').catch(() => undefined); // the navigation ends with the tab
  await agreedLeader(rest);
  const atElection = writer.acknowledged.size;
  await expect.poll(() => writer.acknowledged.size).toBeGreaterThan(atElection + 20);
  await writer.stop();

  await leader.page.close();
  const reopened = (await cluster.tabs()).find((tab) => !tabs.includes(tab));
  if (reopened === undefined) throw new Error('a new tab');
  expect((await reopened.ready()).memberId).toBe(memberId);
  for (const tab of [...rest, reopened]) expect(await missingWrites(tab, writer.acknowledged)).toEqual([]);
});

test('a member whose storage is wiped returns as a new one, and nothing is lost', async () => {
  const tabs = await cluster.tabs();
  const writer = new Writer('wipe', () => tabs.slice(0, 2));
  await expect.poll(() => writer.acknowledged.size).toBeGreaterThan(20);
  const wiped = tabs[2];
  const before = await wiped.status();
  await wiped.page.evaluate(() => window.tabraft.node.wipe());
  const after = await wiped.ready();
  expect(after.memberId).not.toBe(before.memberId);
  expect(after).toMatchObject({ name: 'D', role: 'learner', clusterId: before.clusterId });
  await writer.stop();
  expect(await missingWrites(wiped, writer.acknowledged)).toEqual([]);

  // The lost member is removed by hand; the learner takes its place among the voters.
  const [other] = tabs;
  const removal = await other.page.evaluate(
    (name) => window.tabraft.raft.removeMember(name),
    before.name ?? '',
  );
  expect(removal).toMatchObject({ outcome: 'ok' });
  await expect.poll(async () => (await wiped.status()).role).toBe('follower');
  const { members } = await wiped.status();
  expect(members.map(({ name, kind }) => `${name} ${kind}`)).toEqual(['A voter', 'B voter', 'D voter']);
});
