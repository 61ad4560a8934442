import { describe, expect, it } from 'vitest';
import { withActions } from '../../../../src/rooms/library/actions/index.ts';
import type { Cluster } from '../../../../src/rooms/library/index.ts';
import { ACTIONS_VERSION_KEY, VERSION_MARKERS } from '../../../../src/core/kv/reserved.ts';
import { resetRoom } from '../../../../src/rooms/devtools/room/reset.ts';
import { targetOf, type MemberTarget } from '../../../../src/rooms/devtools/room/target.ts';
import { hasReleases } from '../../../support/release-sources.ts';
import { loadRelease, ReleaseTab } from '../../../support/release-tabs.ts';
import { inTabs, votersIn, type SimTabs } from '../../../support/sim-tabs.ts';

/** A room of two, whose follower knows that the other tab has a higher version. */
async function afterDeploy(tabs: SimTabs) {
  const [{ cluster: newer }, { cluster: older, tab }] = await tabs.gather('AB');
  withActions(older, { version: 1, actions: {} });
  await older.put('dish', 'old');
  const link = await older.invite({ name: 'menu', read: ['dish'] });
  withActions(newer, { version: 2, actions: {} });
  await tabs.until(() => older.status.advice === 'reload');
  return { newer, older, tab, link };
}

const OUTDATED = { code: 'outdated', outcome: 'failed' };

const WRITES: [string, (room: Cluster) => Promise<unknown>][] = [
  ['put', (room) => room.put('dish', 'x')],
  ['delete', (room) => room.delete('dish')],
  ['deletion of a prefix', (room) => room.delete({ prefix: '' })],
  [
    'transact',
    (room) => room.transact({ then: [{ put: 'a', value: 'x', ephemeral: true }, { delete: 'dish' }] }),
  ],
  [
    'else branch',
    (room) => room.transact({ if: [{ key: 'dish', value: null }], else: [{ delete: 'dish' }] }),
  ],
  ['condition', (room) => room.transact({ if: [{ key: 'dish', value: 'old' }], then: [{ delete: 'dish' }] })],
  ['update', (room) => room.update('dish', () => 'x')],
  ['transaction', (room) => room.runTransaction((tx) => tx.put('dish', 'x'))],
  ['new invitation', (room) => room.invite({ read: [''] })],
  ['update of an invitation', (room) => room.invite({ name: 'menu', read: [''], update: true })],
];

it.each(WRITES)('an outdated tab’s %s is refused with the status’s advice', (_, write) =>
  inTabs(async (tabs) => {
    const { newer, older } = await afterDeploy(tabs);
    await expect(write(older)).rejects.toMatchObject({ ...OUTDATED, message: older.status.message });
    expect(await newer.entries()).toMatchObject([{ key: 'dish', value: 'old' }]);
    expect(await newer.invitations()).toMatchObject([{ read: ['dish'] }]);
  })(),
);

it(
  'an outdated tab can still read, lock, revoke, and write what ends with it',
  inTabs(async (tabs) => {
    const { newer, older, link } = await afterDeploy(tabs);
    await older.put('typing', 'a', { ephemeral: true });
    await older.update('typing', (text) => `${text}b`);
    await older.presence('people').set('Bob');
    expect(await older.locks.request('job', () => older.runTransaction((tx) => tx.entries()))).toMatchObject([
      { value: 'old' },
      { value: 'Bob' },
      { value: 'ab' },
    ]);
    expect(await older.transact({ if: [{ key: 'dish', value: 'old' }] })).toMatchObject({ applied: true });
    expect(await older.invite({ name: 'menu', read: ['dish'] })).toBe(link);
    await older.revoke(link);
    expect(await newer.invitations()).toEqual([]);
  }),
);

it(
  'a transaction that is running when its tab learns of the deploy is refused',
  inTabs(async (tabs) => {
    const [{ cluster: newer }, { cluster: older }] = await tabs.gather('AB');
    withActions(older, { version: 1, actions: {} });
    const writing = older.runTransaction(async (tx) => {
      tx.put('dish', 'old');
      withActions(newer, { version: 2, actions: {} });
      await tabs.until(() => older.status.advice === 'reload');
    });
    await expect(writing).rejects.toMatchObject(OUTDATED);
  }),
);

it(
  'a tab can write as soon as a hot reload has raised its version, and not once it is lowered',
  inTabs(async (tabs) => {
    const { older } = await afterDeploy(tabs);
    withActions(older, { version: 2, actions: {} });
    await older.put('dish', 'new');
    withActions(older, { version: 1, actions: {} });
    await expect(older.put('dish', 'old')).rejects.toMatchObject(OUTDATED);
  }),
);

it(
  'a page that loads the old version again is refused once it is ready',
  inTabs(async (tabs) => {
    const { older, tab } = await afterDeploy(tabs);
    await tabs.sleep(2000);
    await older.close();
    const { cluster } = await tabs.open(tab);
    withActions(cluster, { version: 1, actions: {} });
    await cluster.ready();
    await expect(cluster.put('dish', 'x')).rejects.toMatchObject(OUTDATED);
  }),
);

it(
  'a page that loads the old version again is refused an update before it has a quorum',
  inTabs(async (tabs) => {
    const { newer, older, tab } = await afterDeploy(tabs);
    await tabs.sleep(2000);
    await older.close();
    const { cluster } = await tabs.open(tab);
    withActions(cluster, { version: 1, actions: {} });
    await expect(cluster.update('dish', () => 'x')).rejects.toMatchObject(OUTDATED);
    expect(await newer.entries()).toMatchObject([{ key: 'dish', value: 'old' }]);
  }),
);

/** Lets the third of three tabs sleep through a deploy. Returns at the moment when it wakes. */
async function afterSleep(tabs: SimTabs, olderVersion: number) {
  const [{ cluster: newer }, , { cluster: older, tab }] = await tabs.gather('ABC');
  withActions(newer, { version: 1, actions: {} });
  await newer.put('dish', 'old');
  await newer.invite({ name: 'menu', read: ['dish'] });
  await tabs.sleep(2000);
  tab.browser.sleep();
  await tabs.sleep(5000);
  withActions(newer, { version: 10, actions: {} });
  await tabs.sleep(5000);
  tab.browser.wake();
  withActions(older, { version: olderVersion, actions: {} });
  return { newer, older };
}

it(
  'a tab that has slept through a deploy is refused every write that it makes on waking',
  inTabs(async (tabs) => {
    const [{ cluster: newer }, , { cluster: older, tab }] = await tabs.gather('ABC');
    await newer.put('dish', 'old');
    await newer.invite({ name: 'menu', read: ['dish'] });
    for (const [at, [name, write]] of WRITES.entries()) {
      withActions(older, { version: at, actions: {} });
      await tabs.sleep(3000);
      tab.browser.sleep();
      withActions(newer, { version: at + 1, actions: {} });
      await tabs.sleep(5000);
      tab.browser.wake();
      const error = await write(older).catch((thrown: unknown) => thrown);
      expect({ name, error }).toMatchObject({ name, error: OUTDATED });
      await tabs.until(() => older.status.advice === 'reload');
      expect(error).toMatchObject({ message: older.status.message });
    }
    expect(await newer.entries()).toMatchObject([{ key: 'dish', value: 'old' }]);
    expect(await newer.invitations()).toMatchObject([{ read: ['dish'] }]);
  }),
);

it.each([1, 9])('a page with version %i is refused before it knows that the room has 10', (version) =>
  inTabs(async (tabs) => {
    const { newer, older } = await afterSleep(tabs, version);
    await expect(older.put('dish', 'x')).rejects.toMatchObject(OUTDATED);
    expect(await newer.entries()).toMatchObject([{ key: 'dish', value: 'old' }]);
  })(),
);

it.each([10, 11])(
  'a page with version %i keeps its calls in order while the room’s version rises',
  (version) =>
    inTabs(async (tabs) => {
      const { newer, older } = await afterSleep(tabs, version);
      const writes = [];
      for (let count = 0; count < 100; count += 1) {
        writes.push(older.put('dish', String(count)).then(({ revision }) => revision));
        await tabs.sleep(10);
      }
      const revisions = await Promise.all(writes);
      expect(revisions).toEqual(revisions.toSorted((a, b) => a - b));
      expect(await newer.get('dish')).toMatchObject({ value: '99', version: 101 });
      expect(await newer.entries({ prefix: VERSION_MARKERS })).toMatchObject([{ value: String(version) }]);
    })(),
);

it(
  'a write’s own conditions decide its branch, whether or not the page knows the room’s version',
  inTabs(async (tabs) => {
    const [, { cluster }] = await tabs.gather('AB');
    withActions(cluster, { version: 1, actions: {} });
    for (const key of ['before', 'after']) {
      const missing = { if: [{ key, value: 'x' }], else: [{ put: key, value: 'else' }] };
      expect(await cluster.transact(missing)).toMatchObject({ applied: false });
      expect(await cluster.get(key)).toMatchObject({ value: 'else', version: 1 });
      await tabs.sleep(2000);
    }
    const reserved = cluster.transact({ if: [{ key: ACTIONS_VERSION_KEY, value: '0' }] });
    await expect(reserved).rejects.toMatchObject({ code: 'invalid' });
  }),
);

it(
  'a new page’s transaction is retried if a range that it has read changes',
  inTabs(async (tabs) => {
    const [{ cluster: other }, { cluster }] = await tabs.gather('AB');
    let adding: Promise<unknown> | undefined;
    await cluster.runTransaction(async (tx) => {
      const { length } = await tx.entries({ prefix: 'dish/' });
      await (adding ??= other.put('dish/1', 'x'));
      withActions(cluster, { version: 1, actions: {} });
      tx.put('count', String(length));
    });
    expect(await other.get('count')).toMatchObject({ value: '1', version: 1 });
  }),
);

it(
  'a tab that has slept through a reset writes once, and the reset leaves no marker',
  inTabs(async (tabs) => {
    const [{ cluster: other }, , { cluster, tab }] = await tabs.gather('ABC');
    withActions(cluster, { version: 5, actions: {} });
    await tabs.sleep(2000);
    tab.browser.sleep();
    expect(await resetRoom(targetOf(other) as MemberTarget)).toEqual({ outcome: 'ok' });
    expect(await other.entries({ prefix: VERSION_MARKERS })).toEqual([]);
    tab.browser.wake();
    await cluster.put('dish', 'x');
    expect(await other.get('dish')).toMatchObject({ value: 'x', version: 1 });
  }),
);

describe.runIf(hasReleases())('in a room whose other tabs run 2.0.0', () => {
  it('a tab writes until it has slept through their deploy', { timeout: 120_000 }, async () => {
    const earlier = await loadRelease('2.0.0');
    await inTabs(async (tabs) => {
      const leader = await tabs.open(new ReleaseTab(earlier, tabs));
      await tabs.open(new ReleaseTab(earlier, tabs));
      const { cluster, tab } = await tabs.open();
      withActions(cluster, { version: 1, actions: {} });
      await cluster.put('dish', 'first');
      await tabs.until(() => votersIn(leader).length === 3);
      await tabs.sleep(2000);
      await cluster.put('dish', 'old');
      tab.browser.sleep();
      earlier.withActions(leader.cluster, { version: 2, actions: {} });
      await tabs.sleep(10_000);
      tab.browser.wake();
      await expect(cluster.put('dish', 'x')).rejects.toMatchObject(OUTDATED);
      for (const room of [leader.cluster, cluster])
        expect(await room.entries()).toMatchObject([{ value: 'old', version: 2 }]);
    })();
  });
});
