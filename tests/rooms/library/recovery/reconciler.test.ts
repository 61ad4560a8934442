import { describe, expect, it } from 'vitest';
import { inTabs, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';
import { createTwins } from '../../../support/twin-rooms.ts';

const GUEST = `guest-${'a'.repeat(22)}`;
const RECONCILED = [
  { name: 'shared', removed: [GUEST] },
  { name: 'later', removed: [] },
];

const invite = ({ cluster }: OpenTab, name: string) => cluster.invite({ name, read: [''] });
const warningsOf = ({ tab }: OpenTab) => tab.notices.filter((text) => text.includes('earlier room'));

async function reload(tabs: SimTabs, { tab }: OpenTab, invitation: string): Promise<OpenTab> {
  tab.closeWithGoodbye();
  tabs.invitation = invitation;
  const opened = await tabs.open(tab);
  await tabs.sleep(5000);
  return opened;
}

function failRollbacks({ tab }: OpenTab, name = 'QuotaExceededError'): void {
  tab.browser.storage.onRollback = () => {
    throw new DOMException('The write failed.', name);
  };
}

/** Leaves only the rollback as evidence. */
function clearRecord({ tab }: OpenTab): void {
  const { localStorage } = tab.browser;
  for (const key of localStorage.keys()) if (key.endsWith('/revocations')) localStorage.delete(key);
  tab.browser.storage.records.clear();
}

async function writeAndRevoke(ada: OpenTab): Promise<void> {
  await ada.cluster.put('booking', 'Ada');
  await ada.cluster.revoke(await invite(ada, 'leaked'));
  await ada.cluster.revoke(await invite(ada, 'shared'), { guest: GUEST });
}

/** Ada acts while Bob is away, and closes. Bob then starts anew, and creates a link that Ada has never seen. */
async function split(tabs: SimTabs, act = writeAndRevoke) {
  const [ada, first] = await tabs.gather('ab');
  for (const name of ['leaked', 'shared']) await invite(ada, name);
  await tabs.sleep(1000);
  first.tab.closeWithGoodbye();
  await act(ada);
  ada.tab.closeWithGoodbye();
  const bob = await tabs.open(first.tab);
  await tabs.until(() => bob.cluster.status.advice === 'start-anew');
  await bob.cluster.startAnew();
  await invite(bob, 'later');
  return { ada, bob, oldLink: ada.cluster.invitation, newLink: bob.cluster.invitation };
}

describe('opening a successor’s link', () => {
  it(
    'saves the browser’s divergent writes, warns once per change, and keeps the old room',
    inTabs(async (tabs) => {
      const { ada, bob, oldLink, newLink } = await split(tabs);
      clearRecord(ada);
      await reload(tabs, ada, newLink);
      expect(await bob.cluster.invitations()).toMatchObject(RECONCILED);
      const saved = async () => {
        const rollbacks = await (await reload(tabs, ada, newLink)).cluster.rollbacks();
        return tabs.time.holdFor(Promise.all(rollbacks.map(({ backup }) => backup.text())));
      };
      expect(await saved()).toEqual([expect.stringContaining('booking')]);
      expect(warningsOf(ada)).toHaveLength(1);
      await (await reload(tabs, ada, oldLink)).cluster.put('afterthought', '1');
      expect(await saved()).toEqual([expect.stringContaining('afterthought')]);
      expect(warningsOf(ada)).toHaveLength(2);
    }),
  );

  it.each<[string, number, (tab: OpenTab) => void]>([
    ['with all stored records intact', 1, () => undefined],
    ['without localStorage', 1, ({ tab }) => tab.browser.localStorage.clear()],
    ['without space for a rollback', 0, failRollbacks],
  ])('compares it with a sibling successor but not with an unrelated room, %s', (_, rollbacks, lose) =>
    inTabs(async (tabs) => {
      const { ada, bob } = await createTwins(tabs, writeAndRevoke, async (room) => {
        for (const name of ['leaked', 'shared', 'later']) await room.invite({ name, read: [''] });
      });
      const unrelated = await tabs
        .openTab(ada.tab.browser)
        .createCluster({ app: 'test', signaling: '/signaling' });
      await unrelated.put('other', '1');
      await unrelated.close();
      lose(ada);
      const { cluster } = await reload(tabs, ada, bob.cluster.invitation);
      expect(await cluster.rollbacks()).toHaveLength(rollbacks);
      expect(warningsOf(ada)).toEqual([expect.stringContaining(ada.cluster.roomId)]);
      expect(await bob.cluster.invitations()).toMatchObject(RECONCILED);
    })(),
  );

  it(
    'compares it with an ancestor room once the tab using that ancestor closes',
    inTabs(async (tabs) => {
      const { ada, oldLink, newLink } = await split(tabs);
      const old = await reload(tabs, ada, oldLink);
      tabs.invitation = newLink;
      const entered = await tabs.open(tabs.openTab(ada.tab.browser));
      await tabs.sleep(12_000);
      expect(await entered.cluster.rollbacks()).toEqual([]);
      await old.cluster.put('afterthought', '1');
      await old.cluster.close();
      await tabs.sleep(7000);
      const [rollback = expect.unreachable()] = await entered.cluster.rollbacks();
      expect(await tabs.time.holdFor(rollback.backup.text())).toContain('afterthought');
      expect(warningsOf(entered)).toHaveLength(1);
    }),
  );

  it(
    'replays an ancestor room’s later revocation when the tab regains its quorum',
    inTabs(async (tabs) => {
      const { ada, bob, oldLink, newLink } = await split(tabs, () => Promise.resolve());
      const { cluster } = await reload(tabs, ada, newLink);
      bob.tab.closeWithGoodbye();
      await tabs.until(() => cluster.status.advice === 'start-anew');
      tabs.invitation = oldLink;
      const old = await tabs.open(tabs.openTab(ada.tab.browser));
      await writeAndRevoke(old);
      old.tab.closeWithGoodbye();
      tabs.invitation = newLink;
      await tabs.open(bob.tab);
      await tabs.sleep(5000);
      expect(await cluster.invitations()).toMatchObject(RECONCILED);
    }),
  );

  it(
    'changes nothing if the successor has all writes',
    inTabs(async (tabs) => {
      const { ada, newLink } = await split(tabs, () => Promise.resolve());
      const { cluster } = await reload(tabs, ada, newLink);
      expect([await cluster.rollbacks(), warningsOf(ada)]).toEqual([[], []]);
      expect(await cluster.invitations()).toHaveLength(3);
    }),
  );

  it.each([
    ['QuotaExceededError', 'No rollback could be saved'],
    ['UnknownError', 'could not compare'],
  ])('warns and still replays revocations if the rollback fails with %s', (name, warning) =>
    inTabs(async (tabs) => {
      const { ada, bob, newLink } = await split(tabs);
      failRollbacks(ada, name);
      expect((await reload(tabs, ada, newLink)).cluster.status.phase).toBe('ready');
      expect(ada.tab.notices.filter((text) => text.includes(warning))).toHaveLength(1);
      expect(await bob.cluster.invitations()).toMatchObject(RECONCILED);
    })(),
  );
});

describe.each<[string, (tab: OpenTab) => void]>([
  ['a rollback', failRollbacks],
  ['a record', clearRecord],
])('dropping writes without %s replays revocations and keeps the other side’s links', (_, lose) => {
  it(
    'in the original room',
    inTabs(async (tabs) => {
      const { ada, bob, oldLink } = await split(tabs, async ({ cluster }) => {
        await cluster.put('booking', 'Ada');
      });
      await writeAndRevoke(bob);
      lose(bob);
      const { cluster } = await reload(tabs, ada, oldLink);
      await bob.cluster.joinOtherSide({ dropWrites: true });
      await tabs.sleep(3000);
      expect(await cluster.invitations()).toMatchObject(RECONCILED.slice(0, 1));
    }),
  );

  it(
    'in a successor',
    inTabs(async (tabs) => {
      const { ada, bob, oldLink } = await split(tabs);
      lose(ada);
      await (await reload(tabs, ada, oldLink)).cluster.joinOtherSide({ dropWrites: true });
      await tabs.sleep(3000);
      expect(await bob.cluster.invitations()).toMatchObject(RECONCILED);
    }),
  );

  it(
    'in a cloned browser profile',
    inTabs(async (tabs) => {
      const [first] = await tabs.gather('a');
      for (const name of ['leaked', 'shared']) await invite(first, name);
      await tabs.sleep(1000);
      const copy = tabs.openTab();
      copy.browser.restore(first.tab.browser.backUp());
      await writeAndRevoke(first);
      first.tab.closeWithGoodbye();
      lose(first);
      const other = await tabs.open(copy);
      await invite(other, 'later');
      const { cluster } = await reload(tabs, first, tabs.invitation);
      await cluster.joinOtherSide({ dropWrites: true });
      await tabs.sleep(5000);
      expect(await other.cluster.invitations()).toMatchObject(RECONCILED);
    }),
  );
});

describe('restoring a backup', () => {
  const APP = { app: 'test', signaling: '/signaling' };

  it.each(['made', 'watched'])('keeps the later revocations that the browser has %s', (role) =>
    inTabs(async (tabs) => {
      const [ada, bob] = await tabs.gather('ab');
      for (const name of ['leaked', 'shared', 'later']) await invite(ada, name);
      await ada.cluster.revoke(await invite(ada, 'leaked'), { guest: GUEST });
      const from = await ada.cluster.export({ invitations: true });
      await tabs.sleep(1000);
      await writeAndRevoke(role === 'made' ? bob : ada);
      if (role === 'watched') await tabs.sleep(1000);
      let room = bob.cluster;
      // The second restore follows the deletion of the original.
      for (let restores = 0; restores < 2; restores += 1) {
        const { invitation } = room;
        room = await bob.tab.createCluster({ ...APP, from });
        expect(await room.invitations()).toMatchObject(RECONCILED);
        await bob.tab.deleteCluster({ app: APP.app, invitation });
      }
      await bob.tab.deleteCluster({ app: APP.app, invitation: room.invitation });
      await tabs.sleep(5000);
      expect([...bob.tab.browser.localStorage.keys()].join()).not.toContain('revocations');
      expect(bob.tab.browser.storage.records.size).toBe(0);
    })(),
  );

  it(
    'keeps a link that the browser has lost by changing sides, but never revoked',
    inTabs(async (tabs) => {
      const { ada, oldLink } = await split(tabs);
      const returned = await reload(tabs, ada, oldLink);
      await invite(returned, 'dropped');
      const from = await returned.cluster.export({ invitations: true });
      await returned.cluster.joinOtherSide({ dropWrites: true });
      await tabs.sleep(3000);
      const room = await ada.tab.createCluster({ ...APP, from });
      expect(await room.invitations()).toMatchObject([{ name: 'shared' }, { name: 'dropped' }]);
    }),
  );
});
