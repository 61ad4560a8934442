import { assert, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Cluster } from '../../../../src/rooms/library/index.ts';
import { StandIns } from '../../../../src/rooms/library/member/stand-ins.ts';
import { ReplicaSweep } from '../../../../src/rooms/library/recovery/replica-sweep.ts';
import { ANCESTORS_KEY } from '../../../../src/rooms/library/contract/room-keys.ts';
import { newerVersion } from '../../../../src/node/storage/errors.ts';
import { UNREADABLE_MUTANT } from '../../../support/interrupted/mutants.ts';
import { visit } from '../../../support/sim-guests.ts';
import { inTabs, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';
import { gateSample } from '../../../support/gate-sample.ts';

const APP = { app: 'test', signaling: '/signaling' };
const DROP = { dropWrites: true };
const REFUSED = { code: 'newer-copy', outcome: 'failed' };

const adviceOf = (...all: OpenTab[]) => all.map(({ cluster }) => cluster.status.advice);
const keysOf = async (cluster: Cluster) =>
  (await cluster.entries({}, { consistency: 'local' })).map(({ key }) => key);

async function reopen(tabs: SimTabs, { tab, cluster }: OpenTab): Promise<OpenTab> {
  tabs.invitation = cluster.invitation;
  return tabs.open(tabs.openTab(tab.browser));
}

async function startAnew(tabs: SimTabs, { cluster }: OpenTab): Promise<void> {
  await tabs.until(() => cluster.status.advice === 'start-anew');
  await cluster.startAnew();
}

/** Bob starts anew while Ada, the only voter, is away. Returns her new tab. */
async function split(tabs: SimTabs, first: OpenTab, bob: OpenTab): Promise<OpenTab> {
  await tabs.sleep(1000);
  first.tab.closeWithGoodbye();
  await startAnew(tabs, bob);
  const ada = await reopen(tabs, first);
  await tabs.until(() => [ada, bob].every(({ cluster }) => cluster.status.fork?.isOtherSideOpen));
  return ada;
}

/** Both sides have a write of their own. */
async function fork(tabs: SimTabs) {
  const [first, bob] = await tabs.gather('ab');
  await first.cluster.invite({ read: [''] });
  const ada = await split(tabs, first, bob);
  await bob.cluster.put('bob', '1');
  await ada.cluster.put('ada', '1');
  return { ada, bob };
}

/** Restores each rollback, and returns its keys. */
async function savedKeys(tabs: SimTabs, { cluster }: OpenTab): Promise<string[][]> {
  const keys = [];
  for (const { backup } of await cluster.rollbacks()) {
    const restored = await tabs.openTab().createCluster({ ...APP, from: backup });
    expect(await restored.invitations()).toEqual([]);
    keys.push(await keysOf(restored));
  }
  return keys;
}

function fillDisk({ tab }: OpenTab): void {
  tab.browser.storage.onRollback = () => {
    throw new DOMException('The disk is full.', 'QuotaExceededError');
  };
}

describe('a rollback', () => {
  it(
    'stores dropped writes once even if several tabs drop them, and is deleted by the last leave()',
    inTabs(async (tabs) => {
      const { ada, bob } = await fork(tabs);
      const second = await reopen(tabs, ada);
      await tabs.sleep(3000);
      await ada.cluster.joinOtherSide(DROP);
      await second.cluster.put('later', '1');
      const startedOn = ada.tab.browser.dateMs;
      await second.cluster.joinOtherSide(DROP);
      expect([await keysOf(ada.cluster), await savedKeys(tabs, ada), await savedKeys(tabs, bob)]).toEqual([
        ['bob'],
        [['ada', 'later']],
        [],
      ]);
      expect((await ada.cluster.rollbacks())[0]?.savedAt).toBeGreaterThan(startedOn);
      await second.cluster.leave();
      expect(await ada.cluster.rollbacks()).toHaveLength(1);
      await tabs.sleep(3000);
      await ada.cluster.leave();
      expect(ada.tab.browser.storage.rollbacks).toEqual([]);
    }),
  );

  it(
    'is kept across room switches while it is among the newest three, until the room is deleted',
    inTabs(async (tabs) => {
      let [ada, bob] = await tabs.gather('ab');
      for (const key of ['1', '2', '3', '4']) {
        ada = await split(tabs, ada, bob);
        await ada.cluster.put(key, 'x');
        await ada.cluster.joinOtherSide(DROP);
        bob = await split(tabs, bob, ada);
        await bob.cluster.joinOtherSide();
      }
      expect([await savedKeys(tabs, ada), await savedKeys(tabs, bob)]).toEqual([[['4'], ['3'], ['2']], []]);
      await ada.tab.deleteCluster({ app: 'test', invitation: ada.cluster.invitation });
      expect(ada.tab.browser.storage.rollbacks).toEqual([]);
    }),
  );

  it(
    'is skipped with a warning if it does not fit, and the user has agreed to drop the writes',
    inTabs(async (tabs) => {
      const logger = vi.fn();
      tabs.policy = { logger };
      const { ada } = await fork(tabs);
      fillDisk(ada);
      await ada.cluster.joinOtherSide(DROP);
      expect([await keysOf(ada.cluster), await ada.cluster.rollbacks()]).toEqual([['bob'], []]);
      expect(JSON.stringify(logger.mock.calls).match(/no space for a rollback/g)).toHaveLength(1);
    }),
  );

  it(
    'that cannot be saved for another reason keeps the tab in its current room',
    inTabs(async (tabs) => {
      const { ada } = await fork(tabs);
      ada.tab.browser.storage.onRollback = () => {
        throw new DOMException('The connection is lost.', 'UnknownError');
      };
      await expect(ada.cluster.joinOtherSide(DROP)).rejects.toThrow('The connection is lost.');
      expect(await keysOf(ada.cluster)).toEqual(['ada']);
    }),
  );
});

describe('a closed replica with a write that the reverted voter has lost', () => {
  /** Bob returns in the tab with the older of his two replicas. */
  async function revert(tabs: SimTabs, hasVoterWritten: boolean) {
    const [voter, older, newer] = await tabs.gather('abb');
    older.tab.closeWithGoodbye();
    const profile = voter.tab.browser.backUp();
    await newer.cluster.put('seat', 'Bob');
    await tabs.sleep(1000);
    for (const { tab } of [voter, newer]) tab.closeWithGoodbye();
    voter.tab.browser.restore(profile);
    const ada = await reopen(tabs, voter);
    if (hasVoterWritten) await ada.cluster.put('other', 'Ada');
    const bob = await tabs.open(older.tab);
    await tabs.sleep(5000);
    return { ada, bob };
  }

  it(
    'returns that write to the room at start-up',
    inTabs(async (tabs) => {
      const { ada, bob } = await revert(tabs, false);
      for (const { cluster } of [ada, bob])
        expect([(await cluster.get('seat'))?.value, cluster.status.fork]).toEqual(['Bob', null]);
    }),
  );

  it(
    'is reported at start-up if the room has other writes, and is deleted only once it is saved',
    inTabs(async (tabs) => {
      const { bob } = await revert(tabs, true);
      const { storage } = bob.tab.browser;
      expect(bob.cluster.status.fork?.kind).toBe('copied-browser');
      fillDisk(bob);
      await expect(bob.cluster.startAnew({ successor: 'ignore' })).rejects.toMatchObject({
        code: 'too-large',
      });
      expect(storage.members).toHaveLength(2);
      storage.onRollback = null;
      await bob.cluster.startAnew({ successor: 'ignore' });
      expect([storage.members.length, await savedKeys(tabs, bob)]).toEqual([1, [['seat']]]);
    }),
  );

  it(
    'makes startAnew() fail if the disk is too full to back it up, and the status explains why',
    inTabs(async (tabs) => {
      const { ada, bob } = await revert(tabs, true);
      // Without a stand-in, the closed replica is no open side.
      const review = vi.spyOn(StandIns.prototype, 'setOwnStatus').mockReturnValue();
      onTestFinished(() => review.mockRestore());
      ada.tab.closeWithGoodbye();
      fillDisk(bob);
      await expect(startAnew(tabs, bob)).rejects.toMatchObject({ code: 'too-large' });
      expect(bob.cluster.status.message).toContain('no space for a backup');
      bob.tab.browser.storage.onRollback = null;
      await startAnew(tabs, bob);
      expect([await keysOf(bob.cluster), await savedKeys(tabs, bob)]).toEqual([['other'], [['seat']]]);
    }),
  );
});

describe('the side of a fork without writes joins the other side', () => {
  const put = (...keys: string[]) => ({ then: keys.map((key) => ({ put: key, value: '2' })) });

  it.each<[string, (room: Cluster, link: string) => Promise<unknown>]>([
    ['two changes that cancel out in a sum of CRCs', (room) => room.transact(put('seat/421', 'seat/800'))],
    ['a deletion', (room) => room.delete('seat/421')],
    ['a key that became ephemeral', (room) => room.put('seat/421', '1', { ephemeral: true })],
    ['an invitation', (room) => room.invite({ read: ['seat/'] })],
    ['a revocation', (room, link) => room.revoke(link)],
  ])('if the older room has %s', (_, write) =>
    inTabs(async (tabs) => {
      const [first, bob] = await tabs.gather('ab');
      for (const key of ['seat/421', 'seat/800']) await first.cluster.put(key, '1');
      const link = await first.cluster.invite({ read: [''] });
      const ada = await split(tabs, first, bob);
      await bob.cluster.put('here', 'yes', { ephemeral: true });
      await write(ada.cluster, link);
      await expect(ada.cluster.joinOtherSide()).rejects.toMatchObject(REFUSED);
      expect(adviceOf(ada)).toEqual(['wait']);
      await tabs.sleep(3000);
      expect(adviceOf(ada, bob)).toEqual(['wait', 'join-other-side']);
      await bob.cluster.joinOtherSide();
      await tabs.sleep(3000);
      expect([bob.cluster.invitation, adviceOf(ada, bob), await bob.cluster.rollbacks()]).toEqual([
        first.cluster.invitation,
        [null, null],
        [],
      ]);
    })(),
  );

  it(
    'and its guests follow in either direction',
    inTabs(async (tabs) => {
      const [first, bob] = await tabs.gather('ab');
      const { guest } = await visit(tabs, await first.cluster.invite({ read: [''] }));
      const view = guest.live({ key: 'side' });
      const ada = await split(tabs, first, bob);
      for (const [side, { cluster }] of [ada, bob].entries()) {
        await tabs.sleep(5000);
        await cluster.put('side', String(side));
        await tabs.sleep(8000);
        expect(view.getSnapshot().entries[0]?.value).toBe(side);
      }
    }),
  );

  it(
    'even if the side with writes has no majority, and must start anew first',
    inTabs(async (tabs) => {
      const [first, second, third] = await tabs.gather('abc');
      third.tab.closeWithGoodbye();
      await first.cluster.put('seat', 'Ada');
      for (const { tab } of [first, second]) tab.closeWithGoodbye();
      const cleo = await reopen(tabs, third);
      await startAnew(tabs, cleo);
      const ada = await reopen(tabs, first);
      await tabs.until(() => ada.cluster.status.advice === 'join-other-side');
      await expect(ada.cluster.joinOtherSide()).rejects.toMatchObject(REFUSED);
      await startAnew(tabs, ada);
      await tabs.sleep(3000);
      expect(adviceOf(ada, cleo)).toEqual(['wait', 'join-other-side']);
      await cleo.cluster.startAnew();
      expect(await keysOf(cleo.cluster)).toEqual(['seat']);
    }),
  );
});

it.each([0, 20, 100, 300])('two sides that join each other %i ms apart do not swap places', (gapMs) =>
  inTabs(async (tabs) => {
    const { ada, bob } = await fork(tabs);
    const swapped = [bob, ada].map(({ cluster }) => cluster.invitation);
    const joins = await Promise.allSettled(
      [ada, bob].map(({ cluster }, at) => tabs.sleep(at * gapMs).then(() => cluster.joinOtherSide(DROP))),
    );
    expect([ada, bob].map(({ cluster }) => cluster.invitation)).not.toEqual(swapped);
    const rejected = joins.filter((join) => join.status === 'rejected');
    for (const { reason } of rejected) expect(reason).toMatchObject({ code: 'no-leader', outcome: 'failed' });
    // Simultaneous joins can each stop the node that the other needs. One side must then try again.
    expect(gapMs === 0 ? [1, 2] : [1]).toContain(rejected.length);
    if (rejected.length === 2) await ada.cluster.joinOtherSide(DROP);
    expect(ada.cluster.invitation).toBe(bob.cluster.invitation);
    for (const { cluster } of [ada, bob]) await cluster.put('after', '1');
  })(),
);

it(
  'a join is refused if a write arrives after the first comparison but before the node stops',
  inTabs(async (tabs) => {
    const [first, bob] = await tabs.gather('ab');
    const ada = await split(tabs, first, bob);
    vi.spyOn(ReplicaSweep.prototype, 'examine').mockImplementationOnce(async function (
      this: ReplicaSweep,
      ...given
    ) {
      await this.examine(...given);
      await ada.cluster.put('late', '1');
    });
    await expect(ada.cluster.joinOtherSide()).rejects.toMatchObject(REFUSED);
    expect(await ada.cluster.get('late')).toMatchObject({ value: '1' });
  }),
);

it(
  'a tab joins a room whose voters are near it, but far from each other',
  inTabs(async (tabs) => {
    const { ada, bob } = await fork(tabs);
    tabs.invitation = bob.cluster.invitation;
    const voters = [bob, ...(await tabs.gather('cd'))].map(({ tab }) => tab.browser);
    for (const one of voters) for (const other of voters) if (one !== other) one.linkDelaysMs.set(other, 600);
    await tabs.sleep(40_000);
    await ada.cluster.joinOtherSide(DROP);
    expect(await keysOf(ada.cluster)).toEqual(['bob']);
  }),
);

it(
  'a tab that left its sibling tab’s side of a cloned room is not advised to return while connecting',
  inTabs(async (tabs) => {
    const [ada] = await tabs.gather('Kbc');
    const tab = tabs.openTab();
    tab.browser.restore(ada.tab.browser.backUp());
    tab.browser.isOffline = true;
    const copy = await tabs.open(tab, true);
    const mover = await reopen(tabs, copy);
    await mover.cluster.put('copy', '1');
    await ada.cluster.put('ada', '1');
    tab.browser.extraDelayMs = 500;
    tab.browser.isOffline = false;
    await tabs.until(() => mover.cluster.status.advice === 'drop-writes');
    await mover.cluster.joinOtherSide(DROP);
    const advice = new Set(adviceOf(mover));
    mover.cluster.addEventListener('change', ({ status }) => advice.add(status.advice));
    await tabs.sleep(20_000);
    expect([...advice]).not.toContain('drop-writes');
    expect(await savedKeys(tabs, mover)).toEqual([['copy']]);
  }),
);

describe('a room’s ancestors', () => {
  it(
    'are found after a year, without Web Storage, and long after the room has opened',
    inTabs(async (tabs) => {
      const { ada, bob } = await fork(tabs);
      for (const { tab } of [ada, bob]) {
        tab.closeWithGoodbye();
        tab.browser.localStorage.clear();
        tab.browser.epochMs += 365 * 24 * 3_600_000;
      }
      const both = [await reopen(tabs, bob)];
      await tabs.sleep(100_000);
      both.push(await reopen(tabs, ada));
      await tabs.sleep(5000);
      expect(both.map(({ cluster }) => cluster.status.fork?.isOtherSideOpen)).toEqual([true, true]);
    }),
  );

  it(
    'are excluded from backups, so a restored room cannot reveal its link to them',
    inTabs(async (tabs) => {
      const { ada, bob } = await fork(tabs);
      const text = await tabs.time.holdFor((await bob.cluster.export({ invitations: true })).text());
      expect(text).not.toContain(ada.cluster.invitation.slice('#c='.length));
      const [header] = text.split('\n');
      assert(header !== undefined);
      const from = new Blob([header, '\n', JSON.stringify({ key: ANCESTORS_KEY, value: '[]' })]);
      await expect(tabs.openTab().createCluster({ ...APP, from })).rejects.toThrow(
        'cannot name earlier rooms',
      );
    }),
  );
});

it(
  'the status names a sleeping laptop’s tab from the start, and never blames the local network',
  inTabs(async (tabs) => {
    const [ada, bob] = await tabs.gather('ab');
    const messages = new Set<string>();
    bob.cluster.addEventListener('change', ({ status }) => {
      if (status.outage?.needed === 1) messages.add(status.message ?? '');
    });
    ada.tab.browser.sleep();
    await tabs.until(() => bob.cluster.status.advice === 'start-anew');
    const wait = 'Ask its user to return to the app. Nothing can be changed until it is back.';
    expect([...messages]).toEqual([
      `Tab A is not responding. ${wait}`,
      `Tab A has left. ${wait} If that will not happen, this tab can start anew, but the latest changes may be lost.`,
    ]);
  }),
);

// The rooms' secrets break ties, so the test needs several seeds.
it.each(gateSample(1, [1, 2, 3, 4]))(
  'a tab without a quorum joins the successor that has its writes (seed %i)',
  (seed) =>
    inTabs(
      async (tabs) => {
        const [a, b, c] = await tabs.openThree();
        c.tab.close();
        await a.cluster.put('late', '1');
        for (const { tab } of [a, b]) tab.close();
        const outdated = await reopen(tabs, c);
        await startAnew(tabs, outdated);
        await outdated.cluster.ready();
        outdated.tab.closeWithGoodbye();
        const current = await reopen(tabs, a);
        await startAnew(tabs, current);
        await reopen(tabs, outdated);
        const { cluster } = await reopen(tabs, b);
        await tabs.sleep(30_000);
        expect(cluster.status.advice).toBe('join-other-side');
        await cluster.joinOtherSide();
        expect([cluster.invitation, await keysOf(cluster)]).toEqual([current.cluster.invitation, ['late']]);
      },
      { seed },
    )(),
);

it(
  'deleting the abandoned room keeps the rollbacks of the other one',
  inTabs(async (tabs) => {
    const [first, bob] = await tabs.gather('ab');
    const link = first.cluster.invitation;
    first.tab.closeWithGoodbye();
    await tabs.until(() => bob.cluster.status.advice === 'start-anew');
    await bob.cluster.startAnew();
    const ada = await tabs.open(first.tab);
    await tabs.until(() => [ada, bob].every(({ cluster }) => cluster.status.fork?.isOtherSideOpen));
    await bob.cluster.put('bob', '1');
    await ada.cluster.put('ada', '1');
    const second = await tabs.open(tabs.openTab(ada.tab.browser));
    await tabs.sleep(3000);
    await ada.cluster.joinOtherSide({ dropWrites: true });
    second.tab.closeWithGoodbye();
    await tabs.sleep(3000);
    expect(await ada.cluster.rollbacks()).toHaveLength(1);

    await ada.tab.deleteCluster({ app: 'test', invitation: link, force: true });
    await tabs.sleep(3000);
    expect(ada.cluster.status.phase).toBe('ready');
    expect(await ada.cluster.rollbacks()).toHaveLength(1);
  }),
);

async function startAnewWithUnreadableReplica(tabs: SimTabs): Promise<void> {
  const [ada, bob, second] = await tabs.gather('abb');
  const link = bob.cluster.invitation;
  const disk = second.tab.browser.storage.diskOf(second.tab.worker?.replica?.raft.id ?? '');
  assert(disk !== undefined);
  for (const { tab } of [ada, second]) tab.closeWithGoodbye();
  vi.spyOn(disk, 'open').mockImplementation(() => {
    throw newerVersion();
  });
  await startAnew(tabs, bob);
  const rooms = await bob.tab.listClusters({ app: 'test' });
  expect(
    rooms.map(({ invitation }) => invitation),
    'the old room is hidden',
  ).toEqual([bob.cluster.invitation, link]);
}

it('startAnew() does not hide a replica that it cannot read', inTabs(startAnewWithUnreadableReplica));

it(`the mutant ${UNREADABLE_MUTANT.name} hides a replica that it cannot read`, async () => {
  onTestFinished(UNREADABLE_MUTANT.patchTabs());
  await expect(inTabs(startAnewWithUnreadableReplica)()).rejects.toThrow(UNREADABLE_MUTANT.breaks);
});
