import { expect, it, vi } from 'vitest';
import type { Cluster } from '../../../../src/rooms/library/index.ts';
import type { SimTab } from '../../../../src/rooms/simulated-browser/tab.ts';
import { replicaOf } from '../../../support/resting-room.ts';
import { visit } from '../../../support/sim-guests.ts';
import { inTabs, type SimTabs } from '../../../support/sim-tabs.ts';
import { createTwins } from '../../../support/twin-rooms.ts';

const APP = { app: 'test', signaling: '/signaling' };

async function write(room: Cluster, count: number): Promise<number> {
  let revision = 0;
  for (let n = 0; n < count; n += 1) ({ revision } = await room.put(`order/${n}`, '1'));
  return revision;
}

async function expectResume(
  reader: Pick<Cluster<unknown>, 'watch'>,
  saved: number,
  type: 'state' | 'changes',
) {
  const onMissed = vi.fn();
  const watch = reader.watch({ prefix: 'order/', from: saved + 1 }, { batch: true, onMissed });
  expect(await watch.next()).toMatchObject({ value: { type } });
  expect(onMissed).toHaveBeenCalledTimes(type === 'state' ? 1 : 0);
}

it.each([1, 30])(
  'a watch from the original room starts over in each restored room, after %i writes',
  (count) =>
    inTabs(async (tabs) => {
      let room = await tabs.openTab().createCluster(APP);
      const link = await room.invite({ read: ['order/'] });
      const from = await room.export({ invitations: true });
      for (let restores = 0; restores < 2; restores += 1) {
        const saved = await write(room, 10);
        await room.close();
        room = await tabs.openTab().createCluster({ ...APP, from });
        await write(room, count);
        await expectResume(room, saved, 'state');
        await expectResume((await visit(tabs, link)).guest, saved, 'state');
      }
    })(),
);

it(
  'a watch restarts if the room has not reached its revision, but not if its tab is merely lagging',
  inTabs(async (tabs) => {
    const [host, follower] = await tabs.gather('ab');
    const { guest } = await visit(tabs, await host.cluster.invite({ read: ['order/'] }));
    for (const reader of [follower.cluster, guest]) await expectResume(reader, 1000, 'state');
    follower.tab.closeWithGoodbye();
    const saved = await write(host.cluster, 5);
    const { cluster } = await tabs.open(follower.tab);
    await Promise.all([
      expectResume(cluster, saved, 'changes'),
      tabs.sleep(3000).then(() => write(cluster, 1)),
    ]);
  }),
);

it(
  'a watch starts over in a successor only if it has seen a write that the successor lacks',
  inTabs(async (tabs) => {
    const [ada, bob] = await tabs.gather('ab');
    const shared = await write(ada.cluster, 1);
    await tabs.sleep(1000);
    bob.tab.closeWithGoodbye();
    const lost = await write(ada.cluster, 2);
    ada.tab.closeWithGoodbye();
    const { cluster } = await tabs.open(bob.tab);
    await tabs.until(() => cluster.status.advice === 'start-anew');
    await cluster.startAnew();
    await write(cluster, 1);
    await expectResume(cluster, shared, 'changes');
    await expectResume(cluster, lost, 'state');
  }),
);

it(
  'a watch resumes after a committed entry that changed no key',
  inTabs(async (tabs) => {
    const [host] = await tabs.gather('ab');
    const { raft, values } = replicaOf(host);
    expect(raft.commitIndex).toBeGreaterThan(values.revision);
    await Promise.all([
      expectResume(host.cluster, raft.commitIndex, 'changes'),
      tabs.sleep(3000).then(() => write(host.cluster, 1)),
    ]);
  }),
);

it.each(['its link', 'joinOtherSide'])(
  'a watch restarts in a sibling successor that the browser enters by %s',
  (way) =>
    inTabs(async (tabs) => {
      let shared = 0;
      let saved = 0;
      const { ada, bob } = await createTwins(
        tabs,
        async ({ cluster }) => (saved = await write(cluster, 5)),
        async (room) => (shared = await write(room, 1)),
      );
      const later = await write(bob.cluster, 30);
      await write(bob.cluster, 1);
      tabs.invitation = (way === 'its link' ? bob : ada).cluster.invitation;
      const { cluster } = await tabs.open(ada.tab);
      if (way === 'joinOtherSide') {
        await tabs.until(() => cluster.status.isForked);
        await cluster.joinOtherSide({ dropWrites: true });
      }
      await expectResume(cluster, saved, 'state');
      await cluster.ready();
      await expectResume(cluster, saved, 'state');
      for (const revision of [shared, later]) await expectResume(cluster, revision, 'changes');
      await expectResume(bob.cluster, saved, 'changes');

      const hasRecord = () => ada.tab.browser.localStorage.has('tabraft/histories/test');
      await ada.tab.deleteCluster({ app: APP.app, invitation: ada.cluster.invitation });
      await tabs.sleep(3000);
      expect(hasRecord()).toBe(way === 'its link');
    })(),
);

it.each([
  ['two seconds after a write', (tabs: SimTabs) => tabs.sleep(2000)],
  [
    'just after its tab has closed',
    (tabs: SimTabs, _: Cluster, tab: SimTab) => {
      tab.sayGoodbye();
      return tabs.sleep(100);
    },
  ],
  ['just after it has closed the room', (_: SimTabs, room: Cluster) => room.close()],
])('a watch restarts in a sibling successor although the browser was killed %s', (_, finish) =>
  inTabs(async (tabs) => {
    let saved = 0;
    const { ada, bob } = await createTwins(tabs, async ({ tab, cluster }) => {
      saved = await write(cluster, 5);
      await finish(tabs, cluster, tab);
      tab.crash();
      tab.browser.onKilled(5000);
    });
    const later = await write(bob.cluster, 30);
    tabs.invitation = bob.cluster.invitation;
    const { cluster } = await tabs.open(ada.tab);
    await expectResume(cluster, saved, 'state');
    await expectResume(cluster, later - 1, 'changes');
  })(),
);

it.each(['keeps', 'loses'])(
  'a guest’s watch restarts if its link now leads to a sibling successor, and its browser %s localStorage',
  (fate) =>
    inTabs(async (tabs) => {
      const tab = tabs.openTab();
      let link = '';
      let saved = 0;
      const { bob } = await createTwins(
        tabs,
        async ({ cluster }) => {
          saved = await write(cluster, 5);
          const { guest } = await visit(tabs, link, tab);
          await guest.entries({ prefix: 'order/' });
          await guest.close();
        },
        async (room) => (link = await room.invite({ read: ['order/'] })),
      );
      const later = await write(bob.cluster, 30);
      if (fate === 'loses') tab.browser.localStorage.clear();
      const { guest } = await visit(tabs, link, tab);
      await expectResume(guest, saved, 'state');
      await expectResume(guest, later - 1, 'changes');
    })(),
);

it(
  'a watch restarts on the other side of a cloned profile’s fork, even after a reload',
  inTabs(async (tabs) => {
    const [first] = await tabs.gather('a');
    await tabs.sleep(1000);
    const copy = tabs.openTab();
    copy.browser.restore(first.tab.browser.backUp());
    const saved = await write(first.cluster, 5);
    first.tab.closeWithGoodbye();
    const later = await write((await tabs.open(copy)).cluster, 30);
    const moving = await tabs.open(first.tab);
    await tabs.sleep(5000);
    await moving.cluster.joinOtherSide({ dropWrites: true });
    await expectResume(moving.cluster, saved, 'state');
    first.tab.closeWithGoodbye();
    const { cluster } = await tabs.open(first.tab);
    await expectResume(cluster, saved, 'state');
    await expectResume(cluster, later - 1, 'changes');
  }),
);
