import { assert, describe, expect, it } from 'vitest';
import { visit } from '../../../support/sim-guests.ts';
import { inTabs, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';
import { gateSample } from '../../../support/gate-sample.ts';

const LOCAL = { consistency: 'local' } as const;
const QUIET = { phase: 'ready', message: null, advice: null, fork: null, isForked: false };
const DAY_MS = 24 * 3_600_000;

const adviceOf = (...all: OpenTab[]) => all.map(({ cluster }) => cluster.status.advice);
const roomsOf = (...all: OpenTab[]) => new Set(all.map(({ cluster }) => cluster.invitation)).size;
const keysOf = async ({ cluster }: OpenTab) => (await cluster.entries({}, LOCAL)).map(({ key }) => key);

function expectQuiet(...all: OpenTab[]): void {
  for (const { cluster } of all) expect(cluster.status).toMatchObject(QUIET);
  expect(roomsOf(...all)).toBe(1);
}

function close(...all: OpenTab[]): void {
  for (const { tab } of all) tab.closeWithGoodbye();
}

async function startAnew(tabs: SimTabs, { cluster }: OpenTab): Promise<void> {
  await tabs.until(() => cluster.status.advice === 'start-anew');
  await cluster.startAnew();
}

/** Opens a link in a new tab of this browser, or of a new one. */
async function open(tabs: SimTabs, invitation: string, former?: OpenTab, keeper = false): Promise<OpenTab> {
  tabs.invitation = invitation;
  return tabs.open(tabs.openTab(former?.tab.browser), keeper);
}

/** The last of these people has started anew while the others were away. They are back. */
async function fork(tabs: SimTabs, letters: 'ab' | 'abc' | 'abcd') {
  const all: OpenTab[] = await tabs.gather(letters);
  const old = tabs.invitation;
  const founder = all.pop();
  assert(founder);
  await founder.cluster.put('before', '1');
  await tabs.sleep(1000);
  close(...all);
  await startAnew(tabs, founder);
  const back: OpenTab[] = [];
  for (const each of all) back.push(await open(tabs, old, each));
  await tabs.until(() => [founder, ...back].every(({ cluster }) => cluster.status.fork?.isOtherSideOpen));
  await tabs.sleep(3000);
  return { founder, back: back as [OpenTab, OpenTab], old };
}

/** A restored room with a keeper and a guest has met its original, which is deleted now. Its only person was away. */
async function keepersReport(tabs: SimTabs) {
  const [original] = await tabs.gather('a');
  const link = await original.cluster.invite({ read: [''] });
  const from = await original.cluster.export({ invitations: true });
  const tab = tabs.openTab();
  const cluster = await tab.createCluster({ app: 'test', signaling: '/signaling', from, keeper: true });
  await tabs.until(() => cluster.status.isForked);
  expect(cluster.status).toMatchObject({ advice: 'ask-owner', fork: { kind: 'restored-backup' } });
  await expect(cluster.joinOtherSide({ dropWrites: true })).rejects.toThrow('Ask its owner');
  await expect(cluster.dismissFork()).rejects.toThrow('still open');
  await original.tab.deleteCluster({ app: 'test', invitation: original.cluster.invitation });
  return { keeper: { tab, cluster }, guest: (await visit(tabs, link)).guest };
}

describe('a room without its majority', () => {
  it(
    'advises waiting, then startAnew(), and then advises the other survivor to join',
    inTabs(async (tabs) => {
      const [ada, bob] = await tabs.gather('ab');
      close(ada);
      const cleo = await tabs.open();
      await tabs.sleep(9000);
      expect(adviceOf(bob, cleo)).toEqual(['wait', 'wait']);
      await tabs.sleep(2000);
      expect(adviceOf(bob, cleo)).toEqual(['start-anew', 'wait']);
      await expect(bob.cluster.joinOtherSide()).rejects.toMatchObject({ code: 'invalid' });
      const founding = bob.cluster.startAnew();
      expect(adviceOf(bob)).toEqual(['wait']);
      await founding;
      await tabs.until(() => cleo.cluster.status.advice === 'join-other-side');
      await cleo.cluster.joinOtherSide(new Event('click') as never);
      await tabs.sleep(3000);
      expectQuiet(bob, cleo);
    }),
  );

  it(
    'refers users to the keeper’s owner, and lets only a new keeper start anew',
    inTabs(async (tabs) => {
      const [keeper, person] = await tabs.gather('Ka');
      close(keeper);
      const wiped = await tabs.open(tabs.openTab(), true);
      await tabs.sleep(15_000);
      expect(adviceOf(person, wiped)).toEqual(['ask-owner', 'start-anew']);
    }),
  );

  it(
    'lets a new keeper join an open relative that only the data of another tab reveals',
    inTabs(async (tabs) => {
      const [first, bob] = await tabs.gather('Kb');
      const root = tabs.invitation;
      await bob.cluster.put('before', '1');
      close(first);
      const second = await open(tabs, root, undefined, true);
      await startAnew(tabs, second);
      await tabs.until(() => bob.cluster.status.advice === 'join-other-side');
      await bob.cluster.joinOtherSide();
      await tabs.sleep(1000);
      close(second, bob);
      // Otherwise Bob would tell the new keeper of his move.
      bob.tab.browser.localStorage.clear();
      const original = await open(tabs, root, first, true);
      const stranded = await open(tabs, second.cluster.invitation, bob);
      const third = await open(tabs, second.cluster.invitation, undefined, true);
      await startAnew(tabs, third);
      expect(third.cluster.invitation).toBe(root);
      await tabs.until(() => stranded.cluster.status.advice === 'join-other-side');
      await stranded.cluster.joinOtherSide();
      await tabs.sleep(3000);
      expectQuiet(original, stranded, third);
    }),
  );

  it(
    'advises a new tab that finds no peers to ask the owner',
    inTabs(async (tabs) => {
      close(...(await tabs.gather('a')));
      const { cluster } = await tabs.open();
      await tabs.sleep(5000);
      expect(cluster.status.advice).toBe('wait');
      await tabs.sleep(10_000);
      expect([cluster.status.advice, cluster.status.message]).toEqual([
        'ask-owner',
        expect.stringContaining('Ask the room’s owner'),
      ]);
    }),
  );

  it(
    'stops advising a tab to join an unresponsive successor, even if another tab still reports it',
    inTabs(async (tabs) => {
      const [ada, bob, cleo, dan, eve] = await tabs.gather('abcde');
      const old = tabs.invitation;
      close(ada, bob);
      await startAnew(tabs, cleo);
      await tabs.sleep(3000);
      close(cleo);
      await expect(dan.cluster.joinOtherSide()).rejects.toMatchObject({ code: 'no-leader' });
      close(eve);
      const again = await open(tabs, old, eve);
      await tabs.sleep(40_000);
      expect(adviceOf(dan, again)).toEqual(['start-anew', 'join-other-side']);
    }),
  );

  it(
    'advises waiting for 30 seconds after a failed recovery call, and then repeats the earlier advice',
    inTabs(async (tabs) => {
      const { founder, back } = await fork(tabs, 'ab');
      const [ada] = back;
      ada.tab.browser.blocked.add(founder.tab.browser);
      await expect(ada.cluster.joinOtherSide()).rejects.toMatchObject({ code: 'no-leader' });
      ada.tab.browser.blocked.clear();
      await tabs.sleep(29_000);
      expect(ada.cluster.status).toMatchObject({
        advice: 'wait',
        message: expect.stringContaining('last attempt failed') as string,
      });
      await tabs.sleep(2000);
      expect(adviceOf(ada)).toEqual(['join-other-side']);
    }),
  );

  it(
    'is contacted by a successor whose sole voter was never in the old room',
    inTabs(async (tabs) => {
      const [ada, bob, cleo] = await tabs.gather('abc');
      const old = tabs.invitation;
      close(ada, bob);
      await startAnew(tabs, cleo);
      const keeper = await open(tabs, cleo.cluster.invitation, undefined, true);
      await tabs.until(() => keeper.cluster.status.role === 'leader');
      close(cleo);
      const late = await open(tabs, old, bob);
      await tabs.until(() => late.cluster.status.advice === 'join-other-side');
      await late.cluster.joinOtherSide();
      expect(roomsOf(late, keeper)).toBe(1);
    }),
  );

  it(
    'does not create another successor while its predecessor is open, even one that is unaware of it',
    inTabs(async (tabs) => {
      const [ada, bob] = await tabs.gather('ab');
      const old = tabs.invitation;
      close(ada);
      await startAnew(tabs, bob);
      const cleo = await open(tabs, bob.cluster.invitation);
      await cleo.cluster.put('new', '1');
      close(bob);
      const back = await open(tabs, old, ada);
      await back.cluster.put('old', '1');
      await tabs.until(() => cleo.cluster.status.advice === 'start-anew');
      await expect(cleo.cluster.startAnew()).rejects.toMatchObject({ code: 'newer-copy' });
      expect([adviceOf(cleo), await keysOf(cleo)]).toEqual([['drop-writes'], ['new']]);
      await cleo.cluster.joinOtherSide({ dropWrites: true });
      await tabs.sleep(3000);
      expectQuiet(cleo, back);
    }),
  );
});

describe('the recovery advice without a majority', () => {
  it(
    'is shown in a second tab of the browser that has the only replica',
    inTabs(async (tabs) => {
      const [ada, bob] = await tabs.gather('ab');
      close(ada);
      const second = await open(tabs, tabs.invitation, bob);
      await tabs.sleep(1000);
      close(bob);
      await startAnew(tabs, second);
      await second.cluster.put('after', '1');
    }),
  );

  it(
    'is to ask the owner if all connected tabs are new',
    inTabs(async (tabs) => {
      const [ada] = await tabs.gather('a');
      close(ada);
      const newcomers = [await open(tabs, tabs.invitation), await open(tabs, tabs.invitation)];
      await tabs.sleep(15_000);
      expect(adviceOf(...newcomers)).toEqual(['ask-owner', 'ask-owner']);
      const back = await open(tabs, tabs.invitation, ada);
      await tabs.sleep(5000);
      expectQuiet(back, ...newcomers);
    }),
  );

  it(
    'does not let a second keeper replace the first',
    inTabs(async (tabs) => {
      const [first, second] = await tabs.gather('KL');
      close(first);
      await tabs.sleep(15_000);
      expect(adviceOf(second)).toEqual(['ask-owner']);
    }),
  );

  it(
    'is to check the network while the server lists the missing voters',
    inTabs(async (tabs) => {
      const [ada, bob, cleo, dan] = await tabs.gather('abcd');
      for (const near of [cleo, dan])
        for (const far of [ada, bob]) near.tab.browser.blocked.add(far.tab.browser);
      await tabs.sleep(60_000);
      expect(adviceOf(cleo, dan)).toEqual(['follow-message', 'follow-message']);
      close(ada, bob);
      await tabs.until(() => cleo.cluster.status.advice === 'start-anew');
    }),
  );
});

describe.each(gateSample(1, [1500, 600, 3000]))('at a delay of %i ms in each direction', (delayMs) => {
  const slow = { networkMs: [delayMs, delayMs] } as const;

  it(
    'a fork is reported, and its old side can join',
    inTabs(async (tabs) => {
      const { founder, back } = await fork(tabs, 'ab');
      await back[0].cluster.joinOtherSide();
      expect(roomsOf(founder, back[0])).toBe(1);
    }, slow),
  );

  it.each([0, 20_000])('two tabs that call startAnew() %i ms apart create a single room', (gapMs) =>
    inTabs(async (tabs) => {
      const [ada, ...survivors] = await tabs.gather('Kab');
      close(ada);
      await tabs.until(() => survivors.every(({ cluster }) => cluster.status.advice === 'ask-owner'));
      await Promise.all(
        survivors.map(({ cluster }, at) => tabs.sleep(at * gapMs).then(() => cluster.startAnew())),
      );
      expect(roomsOf(...survivors)).toBe(1);
    }, slow)(),
  );
});

describe('a fork after startAnew()', () => {
  it(
    'can be resolved by joining a predecessor that lost a write stored in this browser’s old replica',
    inTabs(async (tabs) => {
      const [ada, bob] = await tabs.gather('ab');
      const old = tabs.invitation;
      const profile = ada.tab.browser.backUp();
      await bob.cluster.put('lost', '1');
      close(ada);
      await startAnew(tabs, bob);
      ada.tab.browser.restore(profile);
      const restored = await open(tabs, old, ada);
      await restored.cluster.put('other', '1');
      await tabs.until(() => bob.cluster.status.fork?.isOtherSideOpen === true);
      await expect(bob.cluster.joinOtherSide()).rejects.toMatchObject({ code: 'newer-copy' });
      await bob.cluster.joinOtherSide({ dropWrites: true });
      await tabs.sleep(5000);
      expectQuiet(restored, bob);
      expect(await keysOf(bob)).toEqual(['other']);
      close(bob);
      expect((await open(tabs, old, bob)).cluster.invitation).toBe(old);
    }),
  );

  it(
    'loses none of a restored voter’s writes, even if its log predates the successor',
    inTabs(async (tabs) => {
      const [ada, bob] = await tabs.gather('ab');
      const old = tabs.invitation;
      const profile = ada.tab.browser.backUp();
      let voter = ada;
      for (const key of ['one', 'two', 'three']) {
        close(voter);
        voter = await open(tabs, old, voter);
        await bob.cluster.put(key, '1');
      }
      close(voter);
      await startAnew(tabs, bob);
      ada.tab.browser.restore(profile);
      const restored = await open(tabs, old, ada);
      await restored.cluster.put('own', '1');
      await tabs.until(() => restored.cluster.status.advice === 'join-other-side');
      await expect(restored.cluster.joinOtherSide()).rejects.toMatchObject({ code: 'newer-copy' });
      expect(await keysOf(restored)).toEqual(['own']);
    }),
  );

  it(
    'does not produce the dismiss-fork advice in a tab that has just reloaded',
    inTabs(async (tabs) => {
      const { founder } = await fork(tabs, 'abc');
      close(founder);
      const { cluster } = await open(tabs, founder.cluster.invitation, founder);
      const advice = new Set([cluster.status.advice]);
      cluster.addEventListener('change', () => advice.add(cluster.status.advice));
      await tabs.until(() => cluster.status.fork?.isOtherSideOpen === true);
      expect([...advice]).not.toContain('dismiss-fork');
    }),
  );

  it(
    'lets a late survivor follow a successor that has a successor of its own',
    inTabs(async (tabs) => {
      const [ada, bob, cleo] = await tabs.gather('abc');
      const old = tabs.invitation;
      close(ada, bob);
      await startAnew(tabs, cleo);
      const middle = cleo.cluster.invitation;
      const dan = await open(tabs, middle);
      const eve = await open(tabs, middle);
      const late = await open(tabs, old, ada);
      await tabs.until(() => late.cluster.status.advice === 'join-other-side');
      late.tab.browser.isOffline = true;
      await tabs.sleep(5000);
      close(cleo, dan);
      await startAnew(tabs, eve);
      late.tab.browser.isOffline = false;
      await tabs.until(() => late.cluster.status.signaling === 'connected');
      await late.cluster.joinOtherSide();
      expect(roomsOf(late, eve)).toBe(1);
    }),
  );

  it(
    'is still reported on both sides after a week if the sides keep connecting',
    inTabs(async (tabs) => {
      const { founder, back, old } = await fork(tabs, 'ab');
      let both = [founder, back[0]];
      for (let day = 3; day <= 12; day += 3) {
        close(...both);
        for (const { tab } of both) tab.browser.epochMs += 3 * DAY_MS;
        both = [await open(tabs, old, founder), await open(tabs, old, back[0])];
        await tabs.sleep(10_000);
        expect(adviceOf(...both)).toEqual(['wait', 'join-other-side']);
      }
    }),
  );

  it(
    'is reported by the eighth successor in a chain',
    inTabs(async (tabs) => {
      const [first] = await tabs.gather('a');
      const old = tabs.invitation;
      let last: OpenTab = first;
      for (let count = 0; count < 8; count += 1) {
        const next = await open(tabs, last.cluster.invitation);
        await next.cluster.ready();
        await tabs.sleep(1000);
        close(last);
        await startAnew(tabs, next);
        last = next;
      }
      const back = await open(tabs, old, first);
      await tabs.until(() => back.cluster.status.advice === 'join-other-side');
    }),
  );

  it.each(['joinOtherSide', 'startAnew'] as const)(
    'is resolved if the old side’s tabs call %s ten seconds apart',
    (call) =>
      inTabs(async (tabs) => {
        const { founder, back } = await fork(tabs, 'abc');
        expect(adviceOf(founder, ...back)).toEqual(['wait', 'join-other-side', 'join-other-side']);
        expect(founder.cluster.status.fork).toEqual({ kind: 'started-anew', isOtherSideOpen: true });
        for (const { cluster } of back) {
          await cluster[call]();
          await tabs.sleep(10_000);
        }
        expectQuiet(founder, ...back);
      })(),
  );

  it(
    'produces the drop-writes advice only after a refused join, and keeps it across a reload',
    inTabs(async (tabs) => {
      const { founder, back, old } = await fork(tabs, 'ab');
      await founder.cluster.put('new', '1');
      await back[0].cluster.put('own', '1');
      await tabs.sleep(2000);
      await expect(back[0].cluster.joinOtherSide()).rejects.toMatchObject({ code: 'newer-copy' });
      expect([adviceOf(...back), await keysOf(back[0])]).toEqual([['drop-writes'], ['before', 'own']]);
      close(...back);
      const ada = await open(tabs, old, back[0]);
      await tabs.sleep(5000);
      expect(adviceOf(ada)).toEqual(['drop-writes']);
      await ada.cluster.joinOtherSide({ dropWrites: true });
      await tabs.sleep(3000);
      expectQuiet(founder, ada);
      expect(await keysOf(ada)).toEqual(['before', 'new']);
    }),
  );

  it(
    'does not switch a tab back on a double click, but does on a later joinOtherSide() call',
    inTabs(async (tabs) => {
      const { founder, back, old } = await fork(tabs, 'abcd');
      const [mover] = back;
      await tabs.until(() => back.every(({ cluster }) => cluster.status.advice === 'join-other-side'));
      for (const { cluster } of [mover, mover]) {
        await cluster.joinOtherSide({ dropWrites: true });
        await tabs.sleep(4000);
        expect(roomsOf(mover, founder)).toBe(1);
      }
      await mover.cluster.joinOtherSide({ dropWrites: true });
      expect(mover.cluster.invitation).toBe(old);
    }),
  );

  it(
    'can be resolved in favor of the old side if the successor’s creator overrides the advice',
    inTabs(async (tabs) => {
      const { founder, back } = await fork(tabs, 'ab');
      await founder.cluster.put('new', '1');
      await back[0].cluster.put('own', '1');
      await tabs.sleep(2000);
      await expect(founder.cluster.joinOtherSide()).rejects.toMatchObject({ code: 'newer-copy' });
      await expect(founder.cluster.startAnew({ successor: 'force' })).rejects.toMatchObject({
        code: 'invalid',
      });
      await founder.cluster.joinOtherSide({ dropWrites: true });
      await tabs.sleep(3000);
      expectQuiet(founder, back[0]);
      expect(await keysOf(founder)).toEqual(['before', 'own']);
    }),
  );

  it(
    'advises exactly one of two successors to join the other',
    inTabs(async (tabs) => {
      const { founder, back } = await fork(tabs, 'abc');
      close(back[1]);
      await tabs.until(() => back[0].cluster.status.outage?.needed === 1);
      await back[0].cluster.startAnew({ successor: 'ignore' });
      await tabs.sleep(5000);
      const twins = [founder, back[0]];
      expect(adviceOf(...twins).sort()).toEqual(['join-other-side', 'wait']);
      await twins.find(({ cluster }) => cluster.status.advice !== 'wait')?.cluster.joinOtherSide();
      await tabs.sleep(3000);
      expectQuiet(...twins);
    }),
  );
});

describe('dismissFork()', () => {
  it(
    'clears the warning for a member that was closed, and for one that opens the next day',
    inTabs(async (tabs) => {
      const { founder, back } = await fork(tabs, 'ab');
      const { invitation } = founder.cluster;
      const away = await open(tabs, invitation);
      const caller = await open(tabs, invitation);
      await tabs.sleep(5000);
      await expect(caller.cluster.dismissFork()).rejects.toMatchObject({ code: 'invalid' });
      close(away, back[0]);
      await tabs.sleep(3000);
      expect(caller.cluster.status).toMatchObject({
        advice: 'dismiss-fork',
        fork: { isOtherSideOpen: false },
      });
      await expect(caller.cluster.joinOtherSide()).rejects.toMatchObject({ code: 'no-leader' });
      await Promise.all([caller.cluster.dismissFork(), caller.cluster.dismissFork()]);
      await tabs.sleep(1000);
      close(founder, caller);
      for (const { tab } of [founder, away]) tab.browser.epochMs += DAY_MS;
      const nextDay = [await open(tabs, invitation, away), await open(tabs, invitation, founder)];
      await tabs.sleep(10_000);
      expectQuiet(...nextDay);
      await nextDay[0]?.cluster.dismissFork();
    }),
  );

  it(
    'does not hide a side that opens again',
    inTabs(async (tabs) => {
      const { founder, back, old } = await fork(tabs, 'ab');
      close(founder);
      await tabs.sleep(3000);
      await back[0].cluster.dismissFork();
      expectQuiet(back[0]);
      const again = await open(tabs, old, founder);
      await tabs.sleep(5000);
      expect(adviceOf(again, back[0])).toEqual(['wait', 'join-other-side']);
    }),
  );

  it(
    'clears a warning that only the keeper has seen, including for its guests',
    inTabs(async (tabs) => {
      const { keeper, guest } = await keepersReport(tabs);
      const person = await open(tabs, keeper.cluster.invitation);
      await tabs.until(() => person.cluster.status.isForked);
      expect(guest.status).toMatchObject({ code: 'forked', advice: 'wait' });
      await person.cluster.dismissFork();
      await tabs.sleep(3000);
      expectQuiet(keeper, person);
      expect(guest.status).toMatchObject({ code: null, advice: null });
    }),
  );

  it.each(['dismissFork', 'ignore'])(
    'creates no successor when called twice while the keeper restarts (%s)',
    (call) =>
      inTabs(async (tabs) => {
        const { keeper } = await keepersReport(tabs);
        const { invitation } = keeper.cluster;
        const person = await open(tabs, invitation);
        await tabs.until(() => person.cluster.status.advice === 'dismiss-fork');
        close(keeper);
        await tabs.sleep(1000);
        if (call === 'ignore') {
          await person.cluster.startAnew({ successor: 'ignore' });
          await expect(person.cluster.startAnew({ successor: 'ignore' })).rejects.toThrow(
            'already been dismissed',
          );
        } else for (const { cluster } of [person, person]) await cluster.dismissFork();
        const restarted = await open(tabs, invitation, keeper, true);
        await tabs.sleep(5000);
        expectQuiet(restarted, person);
      })(),
  );

  it(
    'is not needed after a week, even if new members have received the fork warning',
    inTabs(async (tabs) => {
      const { founder, back } = await fork(tabs, 'ab');
      close(back[0]);
      founder.tab.browser.epochMs += 6 * DAY_MS;
      const newcomer = await open(tabs, founder.cluster.invitation);
      await tabs.until(() => newcomer.cluster.status.isForked);
      close(founder, newcomer);
      newcomer.tab.browser.epochMs += 2 * DAY_MS;
      expect((await open(tabs, founder.cluster.invitation, newcomer)).cluster.status.fork).toBeNull();
    }),
  );
});

describe('a fork caused by a cloned browser profile', () => {
  /** Ada, the only voter, and her copy have each written. `others` are on Ada's side. */
  async function copied(tabs: SimTabs, letters: 'a' | 'ab') {
    const [ada, ...others] = await tabs.gather(letters);
    const tab = tabs.openTab();
    tab.browser.restore(ada.tab.browser.backUp());
    tab.browser.isOffline = true;
    const copy = await tabs.open(tab);
    await copy.cluster.put('copy', '1');
    await ada.cluster.put('ada', '1');
    tab.browser.isOffline = false;
    await tabs.until(() => copy.cluster.status.isForked);
    await tabs.sleep(3000);
    return { ada, others, copy };
  }

  it(
    'advises the side with fewer tabs to switch, which requires dropWrites',
    inTabs(async (tabs) => {
      const { ada, others, copy } = await copied(tabs, 'ab');
      expect(adviceOf(ada, ...others, copy)).toEqual(['wait', 'wait', 'drop-writes']);
      expect(ada.cluster.status.fork).toEqual({ kind: 'copied-browser', isOtherSideOpen: true });
      await expect(copy.cluster.joinOtherSide()).rejects.toMatchObject({ code: 'newer-copy' });
      await copy.cluster.joinOtherSide({ dropWrites: true });
      await tabs.sleep(5000);
      expectQuiet(ada, ...others, copy);
      expect(await keysOf(copy)).toEqual(['ada']);
    }),
  );

  it(
    'advises exactly one of two equal sides to switch',
    inTabs(async (tabs) => {
      const { ada, copy } = await copied(tabs, 'a');
      expect(adviceOf(ada, copy).sort()).toEqual(['drop-writes', 'wait']);
    }),
  );
});

it.each([
  [{ dropWrites: 'yes' }, 'dropWrites: expected true or false'],
  [{ force: true }, 'there is no "force", only dropWrites'],
  [true, 'expected an object with dropWrites'],
])('joinOtherSide() rejects the options %j at once', (options, message) =>
  inTabs(async (tabs) => {
    const [{ cluster }] = await tabs.gather('a');
    await expect(cluster.joinOtherSide(options as never)).rejects.toMatchObject({ code: 'invalid', message });
  })(),
);

it(
  'a closed room rejects both recovery calls, and gives no advice',
  inTabs(async (tabs) => {
    const [{ cluster }] = await tabs.gather('a');
    await cluster.close();
    await expect(cluster.joinOtherSide()).rejects.toMatchObject({ code: 'closed' });
    await expect(cluster.dismissFork()).rejects.toMatchObject({ code: 'closed' });
    expect(cluster.status).toMatchObject({ advice: null, fork: null });
  }),
);
