import type { ReadResult, WriteResult } from '../../../src/lab/model/api.ts';
import { agreedLeader, expect, Tab, test, goTo } from '../support/fixtures.ts';
import { shareCluster } from '../support/shared-cluster.ts';

const get = (tab: Tab, key: string, timeoutMs = 10_000): Promise<ReadResult> =>
  tab.page.evaluate(([k, ms]) => window.tabraft.abd.get(k, { timeoutMs: ms }), [key, timeoutMs] as const);
const put = (tab: Tab, key: string, value: string | null, timeoutMs = 10_000): Promise<WriteResult> =>
  tab.page.evaluate(([k, v, ms]) => window.tabraft.abd.put(k, v, { timeoutMs: ms }), [
    key,
    value,
    timeoutMs,
  ] as const);

/** Once the replicas are the three voters: fewer leave nobody to spare. */
async function openRegisters(tabs: readonly Tab[]): Promise<void> {
  for (const tab of tabs) {
    await expect
      .poll(async () => {
        const log = await tab.page.evaluate(() => window.tabraft.raft.log());
        const epochs = log.filter(({ kind }) => kind === 'epoch').map(({ data }) => JSON.stringify(data));
        const { members } = await tab.status();
        const last = epochs.findLast((epoch) => epoch.includes('"propose"')) ?? '';
        const number = /"number":(\d+)/.exec(last)?.[1] ?? '';
        const ready = epochs.filter((epoch) => epoch.includes(`"ready","number":${number},`));
        return members.every(({ id }) => last.includes(id)) && ready.length >= members.length;
      })
      .toBe(true);
  }
}

const cluster = shareCluster();

test('the page’s panel reads and writes registers', async () => {
  const tabs = await cluster.tabs();
  await openRegisters(tabs);
  const [tab] = tabs;
  await tab.show();
  await goTo(tab.page, 'Use');
  await tab.page.getByText('Compare-and-swap, ephemeral keys').click();
  await tab.page.getByRole('button', { name: 'ABD', exact: true }).click();
  await expect(tab.page.getByRole('button', { name: 'Compare and swap' })).toBeDisabled();
  await tab.page.locator('tabraft-data').getByLabel('Key', { exact: true }).fill('panel');
  await tab.page.locator('tabraft-data').getByLabel('Value', { exact: true }).fill('written');
  await tab.page.getByRole('button', { name: 'Put', exact: true }).click();
  await expect(tab.page.locator('tabraft-data').getByText('abd put panel = "written"')).toBeVisible();
  await expect.poll(() => get(tab, 'panel')).toEqual({ outcome: 'ok', value: 'written' });
  const tag = `tag 1·${(await tab.status()).name}`;
  await expect(tab.page.getByRole('status', { name: 'Latest outcome' })).toContainText(tag);
  await expect(tab.page.locator('.card .term')).toHaveText([tag, tag, tag]);
});

test('registers survive a reload of all tabs, and migrate when the voters change', async () => {
  const tabs = await cluster.tabs();
  await openRegisters(tabs);
  for (let key = 0; key < 30; key += 1)
    expect(await put(tabs[key % 3] ?? never(), `key ${key}`, `value ${key}`)).toMatchObject({
      outcome: 'ok',
    });
  await Promise.all(tabs.map((tab) => tab.reload()));
  for (const tab of tabs) await tab.ready();
  for (const [at, tab] of tabs.entries())
    expect(await get(tab, `key ${at}`)).toEqual({ outcome: 'ok', value: `value ${at}` });

  const late = await Tab.open(cluster.browser, cluster.server.url);
  await late.ready();
  expect(await get(late, 'key 7')).toEqual({ outcome: 'ok', value: 'value 7' });
  const leader = await agreedLeader(tabs);
  const leaving = tabs.find((tab) => tab !== leader) ?? never();
  const { name } = await leaving.status();
  const removed = await leader.page.evaluate((who) => window.tabraft.raft.removeMember(who), name ?? '');
  expect(removed).toMatchObject({ outcome: 'ok' });
  await leaving.page.close();
  const left = [...tabs.filter((tab) => tab !== leaving), late];
  await openRegisters(left);
  for (let key = 0; key < 30; key += 1)
    expect(await get(left[key % 3] ?? never(), `key ${key}`)).toEqual({
      outcome: 'ok',
      value: `value ${key}`,
    });
});

function never(): never {
  throw new Error('three tabs');
}
