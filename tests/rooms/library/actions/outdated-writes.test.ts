import { expect, it } from 'vitest';
import { withActions } from '../../../../src/rooms/library/actions/index.ts';
import type { Cluster } from '../../../../src/rooms/library/index.ts';
import { inTabs, type SimTabs } from '../../../support/sim-tabs.ts';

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

it.each<[string, (room: Cluster) => Promise<unknown>]>([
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
  ['update', (room) => room.update('dish', () => 'x')],
  ['transaction', (room) => room.runTransaction((tx) => tx.put('dish', 'x'))],
  ['new invitation', (room) => room.invite({ read: [''] })],
  ['update of an invitation', (room) => room.invite({ name: 'menu', read: [''], update: true })],
])('an outdated tab’s %s is refused with the status’s advice', (_, write) =>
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
