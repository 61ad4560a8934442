import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  agreedLeader,
  expect,
  openCluster,
  ROOT,
  Tab,
  test,
  TestServer,
  openMembers,
} from '../support/fixtures.ts';
import { shareCluster } from '../support/shared-cluster.ts';
import { missingWrites, Writer } from '../support/writer.ts';

async function nameOf(tab: Tab): Promise<string> {
  const { name } = await tab.status();
  if (name === null) throw new Error('the tab has no name yet');
  return name;
}

async function kindsIn(tab: Tab): Promise<Record<string, string>> {
  const { members } = await tab.status();
  return Object.fromEntries(members.map(({ name, kind }) => [name, kind]));
}

// Its tabs are opened when a test first asks for them, so the tests that share them come last.
const cluster = shareCluster();

test('a learner is promoted to replace a lost leader, whose page reports this when it rejoins', async ({
  context,
  profile,
}) => {
  const config = JSON.parse(await readFile(join(ROOT, 'config.json'), 'utf8')) as {
    timing: Record<string, unknown>;
  };
  const configFile = join(profile, 'config.json');
  const timing = { ...config.timing, replaceVoterMs: 5000 };
  await writeFile(configFile, JSON.stringify({ ...config, timing }));
  const server = new TestServer(configFile);
  await server.start();
  try {
    const tabs = await openCluster(context, server.url, 4);
    const [founder, , , fourth] = tabs;
    if (founder === undefined || fourth === undefined) throw new Error('four tabs');
    expect(await kindsIn(fourth)).toEqual({ A: 'voter', B: 'voter', C: 'voter', D: 'learner' });
    const lost = await agreedLeader(tabs);
    const { memberId } = await lost.status();
    const name = await nameOf(lost);
    expect(await lost.put('before', '1')).toMatchObject({ outcome: 'ok' });
    await lost.page.close();

    const rest = tabs.filter((tab) => tab !== lost);
    const expected = { A: 'voter', B: 'voter', C: 'voter', D: 'voter', [name]: 'learner' };
    for (const tab of rest) await expect.poll(() => kindsIn(tab)).toEqual(expected);
    await agreedLeader(rest);
    expect(await fourth.put('after', '2')).toMatchObject({ outcome: 'ok' });

    const reopened = await Tab.open(context, server.url);
    expect(await reopened.ready()).toMatchObject({ memberId, name });
    // What it has stored says otherwise, until it hears what came after.
    await expect.poll(async () => (await reopened.status()).role).toBe('learner');
    expect(await reopened.get('before')).toEqual({ outcome: 'ok', value: '1' });
    expect(await reopened.get('after')).toEqual({ outcome: 'ok', value: '2' });
    expect(await reopened.put('back', '3')).toMatchObject({ outcome: 'ok' });
    expect(await fourth.get('back')).toEqual({ outcome: 'ok', value: '3' });
    expect(await kindsIn(fourth)).toEqual(expected);
    await expect(reopened.page.getByRole('button', { name: 'Replaced as a voter' })).toBeVisible();
  } finally {
    await server.stop();
  }
});

test('the page’s button transfers leadership, and writes continue', async () => {
  const tabs = await cluster.tabs();
  const first = await agreedLeader(tabs);
  const [second, bystander] = tabs.filter((tab) => tab !== first);
  if (second === undefined || bystander === undefined) throw new Error('three tabs');
  const writer = new Writer('transfer', () => tabs);
  await expect.poll(() => writer.acknowledged.size).toBeGreaterThan(20);

  // By a tab that neither leads nor is to lead, and back by the leader itself.
  for (const [from, to] of [
    [bystander, second],
    [second, first],
  ] as const) {
    const before = await from.status();
    const name = await nameOf(to);
    await from.show();
    await openMembers(from.page);
    await from.page.getByRole('button', { name: `Make leader: ${name}`, exact: true }).click();
    await expect(from.page.getByText(`${name} is now the leader.`)).toBeVisible();
    expect(await agreedLeader(tabs)).toBe(to);
    expect((await to.status()).term).toBeGreaterThan(before.term);
    await expect(from.page.getByRole('button', { name: `Make leader: ${name}`, exact: true })).toBeDisabled();
    const atTransfer = writer.acknowledged.size;
    await expect.poll(() => writer.acknowledged.size).toBeGreaterThan(atTransfer + 20);
  }

  await writer.stop();
  for (const tab of tabs) expect(await missingWrites(tab, writer.acknowledged)).toEqual([]);
});

test('the page’s button takes a snapshot, which survives a reload', async () => {
  const tabs = await cluster.tabs();
  const [tab, other] = tabs;
  for (const value of ['1', '2', '3']) expect(await tab.put('key', value)).toMatchObject({ outcome: 'ok' });
  const before = await tab.status();
  expect(before.snapshotIndex).toBe(0);
  await tab.show();
  await openMembers(tab.page);
  await tab.page.getByRole('button', { name: 'Snapshot', exact: true }).click();
  await expect(tab.page.getByText(/^Took a snapshot up to entry \d+\.$/)).toBeVisible();
  const { snapshotIndex } = await tab.status();
  expect(snapshotIndex).toBeGreaterThanOrEqual(before.appliedIndex);
  expect((await other.status()).snapshotIndex).toBe(0);

  expect(await tab.put('key', '4')).toMatchObject({ outcome: 'ok' });
  await tab.reload();
  await tab.ready();
  expect((await tab.status()).snapshotIndex).toBe(snapshotIndex);
  expect(await tab.get('key')).toEqual({ outcome: 'ok', value: '4' });
});

test('a removed member reports its removal, and rejoins as a new member', async () => {
  const tabs = await cluster.tabs();
  const leader = await agreedLeader(tabs);
  const removed = tabs.find((tab) => tab !== leader);
  if (removed === undefined) throw new Error('three tabs');
  const { memberId } = await removed.status();
  const name = await nameOf(removed);
  expect(await leader.put('key', '1')).toMatchObject({ outcome: 'ok' });
  const response = await leader.page.evaluate((who) => window.tabraft.raft.removeMember(who), name);
  expect(response).toMatchObject({ outcome: 'ok' });
  await removed.show();
  const { page } = removed;
  await expect(page.getByText('Removed from the cluster', { exact: true })).toBeVisible();
  await page.getByRole('button', { name: 'Join as a new member' }).click();
  await expect(page.getByText('Removed from the cluster', { exact: true })).toBeHidden();
  const status = await removed.ready();
  expect(status.memberId).not.toBe(memberId);
  expect(status.role).toBe('follower');
  expect(await removed.get('key')).toEqual({ outcome: 'ok', value: '1' });
});
