import { afterEach, describe, expect, it, vi } from 'vitest';
import { Mesh } from '../../../../src/tab/mesh/mesh.ts';
import { ReplicaTransfer } from '../../../../src/rooms/library/member/replica-transfer.ts';
import { Adoption } from '../../../../src/rooms/library/worker/copies/adoption.ts';
import { CopyGuard } from '../../../../src/rooms/library/worker/copies/copy-guard.ts';
import type { SimProfile } from '../../../../src/rooms/simulated-browser/device/browser.ts';
import { add, openWith } from '../../../support/sim-actions.ts';
import { visit } from '../../../support/sim-guests.ts';
import { inTabs, votersIn, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';

const QUIET = { phase: 'ready', message: null, isForked: false };
const FORKED = { isForked: true, message: expect.stringContaining('two versions') as string };

const keysOf = async ({ cluster }: OpenTab) =>
  (await cluster.entries({}, { consistency: 'local' })).map(({ key }) => key).join();

/** The tabs store their commit index first. */
async function close(tabs: SimTabs, ...open: Pick<OpenTab, 'tab'>[]): Promise<void> {
  await tabs.sleep(1000);
  for (const { tab } of open) tab.closeWithGoodbye();
}

/** A tab on a new laptop. */
function laptopWith(tabs: SimTabs, profile: SimProfile, isOffline = false) {
  const tab = tabs.openTab();
  tab.browser.restore(profile);
  tab.browser.isOffline = isOffline;
  return tab;
}

/** Ada has the only vote. Her backup has the key `0`, and Bob also has `1`. Both are closed. */
async function yesterday(tabs: SimTabs) {
  const [ada, bob] = await tabs.gather('ab');
  await bob.cluster.put('0', 'x');
  await close(tabs, ada);
  const backup = ada.tab.browser.backUp();
  await tabs.open(ada.tab);
  await bob.cluster.put('1', 'x');
  await close(tabs, ada, bob);
  return { backup, bobsTab: bob.tab };
}

async function fork(tabs: SimTabs) {
  const { backup, bobsTab } = await yesterday(tabs);
  const ada = await tabs.open(laptopWith(tabs, backup));
  await ada.cluster.put('2', 'x');
  const bob = await tabs.open(bobsTab);
  await tabs.sleep(1500);
  return { ada, bob };
}

const isRenewing = ({ cluster }: OpenTab) =>
  cluster.status.message?.includes('is replacing its data') === true;

afterEach(() => vi.restoreAllMocks());

/** Loses every message that carries log entries, until the returned spy is restored. */
function loseEntries() {
  // oxlint-disable-next-line typescript/unbound-method -- it is called with its object
  const { receive } = CopyGuard.prototype;
  return vi.spyOn(CopyGuard.prototype, 'receive').mockImplementation(function (this: CopyGuard, ...given) {
    if (given[1].type !== 'appendRequest') receive.apply(this, given);
  });
}

it.each([
  ['another tab’s', true],
  ['unknown', false],
])('a tab can write although its session’s ID is %s in the history that it receives', (_, isTaken) =>
  inTabs(async (tabs) => {
    const [keeper, bob, cleo] = await tabs.gather('Kbc');
    await close(tabs, keeper, bob, cleo);
    const backup = keeper.tab.browser.backUp();
    const loss = loseEntries();
    await tabs.open(keeper.tab, true);
    await tabs.sleep(1000);
    const { cluster } = await tabs.open(bob.tab);
    await close(tabs, keeper);
    loss.mockRestore();
    bob.tab.browser.isOffline = true;
    const copy = await tabs.open(laptopWith(tabs, backup), true);
    await tabs.sleep(1000);
    if (isTaken) await (await tabs.open(cleo.tab)).cluster.put('cleo', 'x');
    bob.tab.browser.isOffline = false;
    await tabs.sleep(20_000);
    await cluster.put('bob', 'x');
    expect(await copy.cluster.get('bob')).toMatchObject({ value: 'x' });
    expect(cluster.status).toMatchObject(QUIET);
  })(),
);

describe('a browser whose disk was reverted', () => {
  it(
    'catches up as a new member if it is the sole voter, and does not sell a seat twice meanwhile',
    inTabs(async (tabs) => {
      const { backup, bobsTab } = await yesterday(tabs);
      const ada = await tabs.open(laptopWith(tabs, backup));
      await ada.cluster.presence('here').set('Ada');
      const signal = await new Promise<AbortSignal | undefined>((resolve) => {
        ada.cluster.locks
          .request('lock', (lock) => new Promise(() => resolve(lock.signal)))
          .catch(() => undefined);
      });
      const bob = await tabs.open(bobsTab);
      await tabs.until(() => isRenewing(ada));
      expect(ada.cluster.status).toMatchObject({ phase: 'joining', hasQuorum: false, isForked: false });
      expect(signal?.aborted).toBe(true);
      const sale = await ada.cluster.transact({
        if: [{ key: '1', value: null }],
        then: [{ put: '1', value: 'y' }],
      });
      expect(sale.applied).toBe(false);
      await tabs.until(() => ada.tab.browser.storage.members.length === 1);
      expect(ada.cluster.status).toMatchObject({ ...QUIET, name: 'C' });
      expect(bob.cluster.status).toMatchObject({ ...QUIET, name: 'B' });
      expect(votersIn(bob)).toBe('C');
    }),
  );

  it(
    'removes its lease id from its prepared goodbye, because the other history may reuse that id',
    inTabs(async (tabs) => {
      const { backup, bobsTab } = await yesterday(tabs);
      const prepared = vi.spyOn(Mesh.prototype, 'setLastWords');
      const ada = await tabs.open(laptopWith(tabs, backup));
      await ada.cluster.put('here', 'x', { ephemeral: true });
      await tabs.open(bobsTab);
      await tabs.until(() => isRenewing(ada));
      const goodbyes = prepared.mock.calls.flat();
      const leases = goodbyes.filter(({ page }) => page === goodbyes[0]?.['page']).map(({ lease }) => lease);
      expect(leases).toEqual([null, expect.any(Number), null]);
    }),
  );

  it(
    'becomes a new member if it has lost entries that it acknowledged',
    inTabs(async (tabs) => {
      const [ada, bob] = await tabs.gather('abc');
      const backup = bob.tab.browser.backUp();
      await bob.cluster.put('1', 'x');
      await close(tabs, bob);
      const restored = await tabs.open(laptopWith(tabs, backup));
      await tabs.until(() => votersIn(ada) === 'ACD');
      expect(await keysOf(restored)).toBe('1');
      expect(restored.tab.browser.storage.members).toHaveLength(1);
    }),
  );

  it(
    'does not vote again if it has forgotten a vote',
    inTabs(async (tabs) => {
      const [ada, bob, cleo] = await tabs.gather('abc');
      await close(tabs, ada, bob, cleo);
      const backup = bob.tab.browser.backUp();
      await tabs.open(ada.tab);
      await (await tabs.open(bob.tab)).cluster.put('1', 'x');
      await close(tabs, ada, bob);
      await tabs.open(ada.tab);
      const restored = await tabs.open(laptopWith(tabs, backup));
      await tabs.sleep(10_000);
      expect(restored.cluster.status).toMatchObject({ phase: 'joining', name: null });
      await tabs.open(cleo.tab);
      expect(await restored.cluster.get('1')).toMatchObject({ value: 'x' });
    }),
  );

  it(
    'keeps its replica if the newer replica’s tab leaves too early, and warns until that tab returns',
    inTabs(async (tabs) => {
      const { backup, bobsTab } = await yesterday(tabs);
      const ada = await tabs.open(laptopWith(tabs, backup));
      await tabs.open(bobsTab);
      await tabs.until(() => isRenewing(ada));
      bobsTab.closeWithGoodbye();
      await ada.cluster.ready();
      expect([await keysOf(ada), ada.cluster.status]).toMatchObject(['0', FORKED]);
      await tabs.open(bobsTab);
      await tabs.sleep(8000);
      expect([await keysOf(ada), ada.cluster.status]).toMatchObject(['0,1', QUIET]);
    }),
  );

  it(
    'keeps its replica and stops with the error if it cannot store the newer replica',
    inTabs(async (tabs) => {
      const { backup, bobsTab } = await yesterday(tabs);
      vi.spyOn(Adoption.prototype, 'replaceOwn').mockRejectedValue(new Error('No space.'));
      const ada = await tabs.open(laptopWith(tabs, backup));
      await tabs.open(bobsTab);
      await tabs.until(() => ada.cluster.status.phase === 'stopped');
      expect(ada.cluster.status.message).toMatch(/could not store the newer copy.*No space/);
      expect(ada.tab.browser.storage.members).toHaveLength(1);
    }),
  );

  it(
    'does not count an executor start or a deployment as a divergent write',
    inTabs(async (tabs) => {
      const first = await openWith(tabs, { version: 1, actions: { add } });
      await first.run('add', 'n');
      await tabs.sleep(1000);
      const tab = laptopWith(tabs, first.tab.browser.backUp(), true);
      await first.run('add', 'n');
      const second = await openWith(tabs, { version: 2, actions: { add } }, tab);
      await tabs.sleep(15_000);
      tab.browser.isOffline = false;
      await tabs.until(() => second.cluster.status.name === 'B');
      await second.run('add', 'n');
      expect(await first.valueOf('n')).toBe(3);
    }),
  );
});

describe('two browsers with one identity', () => {
  it.each([
    ['a', 0],
    ['ab', 1],
    ['abc', 0],
    ['abc', 1],
    ['abcdefghij', 9],
  ])('become two members (browsers %s, browser %i cloned while open)', (letters, at) =>
    inTabs(async (tabs) => {
      const all: OpenTab[] = await tabs.gather(letters);
      const original = all[at] ?? expect.unreachable();
      await original.cluster.presence('here').set('x');
      const copy = await tabs.open(laptopWith(tabs, original.tab.browser.backUp()));
      await tabs.sleep(15_000);
      for (const { cluster } of [...all, copy]) expect(cluster.status).toMatchObject(QUIET);
      expect(copy.cluster.status.name).not.toBe(original.cluster.status.name);
      await copy.cluster.put('1', 'x');
      expect(await original.cluster.get('1')).toMatchObject({ value: 'x' });
    })(),
  );

  it(
    'do not keep a closed replica of a member that the other browser runs',
    inTabs(async (tabs) => {
      const [first] = await tabs.gather('aa');
      const profile = first.tab.browser.backUp();
      await first.cluster.put('1', 'x');
      const copy = await tabs.open(laptopWith(tabs, profile));
      await tabs.sleep(30_000);
      expect([first, copy].map(({ tab }) => tab.browser.storage.members.length)).toEqual([2, 1]);
    }),
  );
});

describe('diverged histories', () => {
  it(
    'are reported as a fork on both sides, even after reloading alone, and each side keeps its data',
    inTabs(async (tabs) => {
      const { ada, bob } = await fork(tabs);
      const heard = vi.fn();
      bob.cluster.channel('chat').subscribe(heard);
      ada.cluster.channel('chat').send('hello');
      for (const { cluster } of [ada, bob]) {
        expect(cluster.status).toMatchObject(FORKED);
        await expect(cluster.startAnew()).rejects.toMatchObject({ code: 'newer-copy' });
      }
      await ada.cluster.put('3', 'x');
      await tabs.sleep(5000);
      expect([await keysOf(ada), await keysOf(bob)]).toEqual(['0,2,3', '0,1']);
      expect(heard).not.toHaveBeenCalled();
      await close(tabs, ada, bob);
      const alone = await tabs.open(ada.tab);
      await alone.cluster.ready();
      expect(alone.cluster.status).toMatchObject(FORKED);
      await alone.cluster.startAnew({ successor: 'ignore' });
      expect(alone.cluster.status).toMatchObject(QUIET);
      await expect(alone.cluster.startAnew({ successor: 'ignore' })).rejects.toMatchObject({
        code: 'invalid',
      });
    }),
  );

  it(
    'are reported as a fork even if a tab called close() right after its write',
    inTabs(async (tabs) => {
      const [ada, bob] = await tabs.gather('ab');
      const backup = ada.tab.browser.backUp();
      await bob.cluster.put('1', 'x');
      await bob.cluster.close();
      ada.tab.close();
      await (await tabs.open(laptopWith(tabs, backup))).cluster.put('2', 'x');
      const again = await tabs.open(bob.tab);
      await tabs.sleep(3000);
      expect([await keysOf(again), again.cluster.status]).toMatchObject(['1', FORKED]);
    }),
  );

  it.each([
    ['ada', '0,1,3'],
    ['bob', '0,2,3'],
  ] as const)('converge when %s joins the other side', (who, keys) =>
    inTabs(async (tabs) => {
      const both = await fork(tabs);
      const { cluster } = both[who];
      await cluster.startAnew({ successor: 'force' });
      await cluster.put('3', 'x');
      await tabs.sleep(3000);
      for (const each of [both.ada, both.bob])
        expect([await keysOf(each), each.cluster.status]).toMatchObject([keys, QUIET]);
      expect(cluster.invitation).toBe(tabs.invitation);
    })(),
  );

  it(
    'are unchanged if both sides try to join each other at the same time',
    inTabs(async (tabs) => {
      const { ada, bob } = await fork(tabs);
      const results = await Promise.allSettled(
        [ada, bob].map(({ cluster }) => cluster.startAnew({ successor: 'force' })),
      );
      expect(results).toMatchObject([{ reason: { code: 'no-leader' } }, { reason: { code: 'no-leader' } }]);
      expect([await keysOf(ada), await keysOf(bob)]).toEqual(['0,2', '0,1']);
    }),
  );

  it(
    'are unchanged, with a warning, if the other side cannot send its replica',
    inTabs(async (tabs) => {
      const { bob } = await fork(tabs);
      vi.spyOn(ReplicaTransfer.prototype, 'logCopy').mockResolvedValue(null);
      await expect(bob.cluster.startAnew({ successor: 'force' })).rejects.toMatchObject({
        code: 'no-leader',
      });
      expect(bob.tab.notices.join()).toMatch(/could not fetch the copy.*could not send it/);
      expect(await keysOf(bob)).toBe('0,1');
    }),
  );

  it(
    'are still reported by a tab that could not store the other side’s replica',
    inTabs(async (tabs) => {
      const { ada, bob } = await fork(tabs);
      vi.spyOn(Adoption.prototype, 'replaceOwn').mockImplementation(() => {
        // Otherwise the next run would find the fork again.
        ada.tab.close();
        return Promise.reject(new Error('The disk is full.'));
      });
      await expect(bob.cluster.startAnew({ successor: 'force' })).rejects.toThrow('The disk is full.');
      await tabs.sleep(5000);
      expect([await keysOf(bob), bob.cluster.status.isForked]).toEqual(['0,1', true]);
    }),
  );

  it(
    'let the side without a majority create a cluster from its own replica',
    inTabs(async (tabs) => {
      const { ada, bob } = await fork(tabs);
      for (const key of '345') await ada.cluster.put(key, 'x');
      await bob.cluster.startAnew({ successor: 'ignore' });
      await bob.cluster.put('6', 'x');
      expect(await keysOf(bob)).toBe('0,1,6');
    }),
  );

  it.each([1, 12])('are not mixed in the view of a guest that switches from a side with %i writes', (count) =>
    inTabs(async (tabs) => {
      const [host] = await tabs.gather('a');
      const { guest } = await visit(tabs, await host.cluster.invite({ read: [''] }));
      const view = guest.live({ prefix: '' });
      const shown = () => view.getSnapshot().entries.map(({ key }) => key);
      const other = await tabs.open(laptopWith(tabs, host.tab.browser.backUp(), true));
      await other.cluster.put('other', '1');
      for (let left = count; left > 0; left -= 1) await host.cluster.put('own', String(left));
      await tabs.sleep(2000);
      expect(shown()).toEqual(['own']);
      await close(tabs, host);
      other.tab.browser.isOffline = false;
      await tabs.sleep(15_000);
      await other.cluster.put('then', '1');
      await tabs.sleep(1000);
      expect(shown()).toEqual(['other', 'then']);
    })(),
  );

  it(
    'are reported once if one exists only in a closed replica, which dismissFork() does not delete',
    inTabs(async (tabs) => {
      const { ada, bob } = await fork(tabs);
      await close(tabs, ada, bob);
      const mixed = ada.tab.browser.backUp();
      const hints = [...mixed.localStorage].filter(([key]) => !key.includes('/fork'));
      const disks = new Map([...mixed.disks, ...bob.tab.browser.backUp().disks]);
      const records = new Map([...mixed.records].filter(([key]) => !key.endsWith('/fork')));
      let first = await tabs.open(
        laptopWith(tabs, { ...mixed, disks, records, localStorage: new Map(hints) }),
      );
      await tabs.sleep(40_000);
      expect(first.cluster.status).toMatchObject({ ...FORKED, advice: 'dismiss-fork' });
      await first.cluster.dismissFork();
      first.tab.closeWithGoodbye();
      first = await tabs.open(first.tab);
      await tabs.sleep(40_000);
      expect(first.cluster.status).toMatchObject(QUIET);
      const second = await tabs.open(tabs.openTab(first.tab.browser));
      expect(await keysOf(second)).toBe('0,1');
      await tabs.sleep(1000);
      await expect(first.cluster.startAnew({ successor: 'ignore' })).rejects.toMatchObject({
        code: 'invalid',
      });
      await close(tabs, second);
      await tabs.sleep(1000);
      await first.cluster.startAnew({ successor: 'ignore' });
      await tabs.sleep(30_000);
      expect([await keysOf(first), first.cluster.status]).toMatchObject(['0,2', QUIET]);
      expect(first.tab.browser.storage.members).toHaveLength(1);
    }),
  );

  it(
    'reject a write based on a read from the other side, even if the revisions are equal',
    inTabs(async (tabs) => {
      const [first] = await tabs.gather('a');
      await close(tabs, first);
      const open = () => tabs.open(laptopWith(tabs, first.tab.browser.backUp(), true));
      const ada = await open();
      const bob = await open();
      const { revision } = await ada.cluster.put('k', 'Ada');
      expect(await bob.cluster.put('k', 'Bob')).toMatchObject({ revision });
      for (const { tab } of [ada, bob]) tab.browser.isOffline = false;
      await tabs.until(() => bob.cluster.status.isForked);
      const renewing = tabs.until(() => isRenewing(bob));
      const moving = tabs.sleep(100).then(() => bob.cluster.startAnew({ successor: 'force' }));
      const updates = [renewing, moving].map((pause) =>
        bob.cluster.runTransaction(async (tx) => {
          const entry = await tx.get('k');
          await pause;
          tx.put(pause === moving ? 'late' : 'early', entry?.value ?? '');
        }),
      );
      await renewing;
      const write = bob.cluster.transact({
        if: [{ key: 'k', revision }],
        then: [{ put: 'k', value: 'Cleo' }],
      });
      const plain = bob.cluster.put('other', 'x');
      await expect(write).rejects.toMatchObject({ code: 'not-running', outcome: 'failed' });
      await Promise.all([...updates, plain]);
      expect((await ada.cluster.entries()).map(({ value }) => value)).toEqual(['Ada', 'Ada', 'Ada', 'x']);
    }),
  );
});

it(
  'a view follows its tab to the other side of a fork, even if a read takes over a second',
  inTabs(async (tabs) => {
    const { ada, bob } = await fork(tabs);
    const view = bob.cluster.live({ prefix: '' });
    await tabs.until(() => view.getSnapshot().loaded);
    ada.tab.browser.extraDelayMs = 700;
    await bob.cluster.startAnew({ successor: 'force' });
    await tabs.sleep(40_000);
    expect(view.getSnapshot().entries.map(({ key }) => key)).toEqual(['0', '2']);
  }),
);
