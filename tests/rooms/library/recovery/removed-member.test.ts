import { expect, it } from 'vitest';
import { APP_DEFAULTS } from '../../../../src/shared/config/node-config.ts';
import { inTabs, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';

const SOON_REMOVED = {
  config: { ...APP_DEFAULTS, timing: { ...APP_DEFAULTS.timing, removeLearnerMs: 20_000 } },
};

async function removeVisitor(tabs: SimTabs): Promise<[OpenTab, OpenTab]> {
  const [host, visitor] = await tabs.gather('ab');
  await visitor.cluster.put('mine', '1');
  await tabs.sleep(500); // The host acknowledges a write before a learner has stored it.
  visitor.tab.closeWithGoodbye();
  await tabs.until(() => host.cluster.status.members.length === 1);
  return [host, visitor];
}

async function hasWrite(tabs: SimTabs, { cluster }: OpenTab): Promise<boolean> {
  await tabs.sleep(30_000);
  await cluster.startAnew().catch(() => undefined);
  const entry = await cluster.get('mine', { consistency: 'local' }).catch(() => null);
  const saved = await Promise.all(
    (await cluster.rollbacks()).map(({ backup }) => tabs.time.holdFor(backup.text())),
  );
  return entry !== null || saved.some((text) => text.includes('"mine"'));
}

it(
  'a removed visitor keeps its data if the host is lost before the download',
  inTabs(async (tabs) => {
    const [host, { tab }] = await removeVisitor(tabs);
    const { storage } = tab.browser;
    const [former = ''] = storage.members;
    const visitor = await tabs.open(tab);
    await tabs.until(() => storage.members.join() !== former);
    host.tab.crash();
    expect(await hasWrite(tabs, visitor)).toBe(true);
  }, SOON_REMOVED),
);

it(
  'a removed visitor keeps its data if it returns to a room without a leader',
  inTabs(async (tabs) => {
    const [host, { tab }] = await removeVisitor(tabs);
    const [other] = await tabs.gather('c');
    host.tab.crash();
    await tabs.sleep(10_000);
    const visitor = await tabs.open(tab);
    await tabs.sleep(60_000);
    other.tab.closeWithGoodbye();
    expect(await hasWrite(tabs, visitor)).toBe(true);
  }, SOON_REMOVED),
);

it(
  'a removed replica is deleted once the new member has the data',
  inTabs(async (tabs) => {
    const [, { tab }] = await removeVisitor(tabs);
    const { storage } = tab.browser;
    const [former = ''] = storage.members;
    const { cluster } = await tabs.open(tab);
    await tabs.until(() => !storage.members.includes(former));
    expect(storage.members).toHaveLength(1);
    expect(await cluster.get('mine', { consistency: 'local' })).toMatchObject({ value: '1' });
    expect(await cluster.rollbacks()).toEqual([]);
  }, SOON_REMOVED),
);

it(
  'startAnew() uses a removed replica that cannot run',
  inTabs(async (tabs) => {
    const [host, visitor] = await tabs.gather('ab');
    await visitor.cluster.put('mine', '1');
    const { storage } = visitor.tab.browser;
    const [former = ''] = storage.members;
    // Each run of this member finds that it was removed, as if its own log had the committed removal.
    tabs.options.onReplica = ({ raft }) => {
      if (raft.id === former) raft.membership.isRemoved = true;
    };
    await tabs.sleep(1000);
    for (const { tab } of [visitor, host]) tab.crash();
    const { cluster } = await tabs.open(visitor.tab);
    await tabs.sleep(30_000);
    await cluster.startAnew();
    expect(await cluster.get('mine')).toMatchObject({ value: '1' });
  }),
);

it(
  'startAnew() prefers a removed replica that is one write ahead of a running one',
  inTabs(async (tabs) => {
    const [host, visitor, other] = await tabs.gather('abc');
    await host.cluster.put('key', 'older');
    await tabs.sleep(1000);
    other.tab.crash();
    await host.cluster.put('key', 'newer');
    await tabs.sleep(500);
    const [former = ''] = visitor.tab.browser.storage.members;
    tabs.options.onReplica = ({ raft }) => {
      if (raft.id === former) raft.membership.isRemoved = true;
    };
    for (const { tab } of [visitor, host]) tab.crash();
    await tabs.open(other.tab);
    const { cluster } = await tabs.open(visitor.tab);
    await tabs.sleep(30_000);
    await cluster.startAnew();
    expect(await cluster.get('key')).toMatchObject({ value: 'newer' });
  }),
);
