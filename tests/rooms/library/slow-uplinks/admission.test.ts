import { describe, expect, it } from 'vitest';
import { transactionOf } from '../../../support/large-transaction.ts';
import { hold, replicaOf } from '../../../support/resting-room.ts';
import { inTabs, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';
import { DSL } from '../../../support/slow-room.ts';
import { repeat } from '../../../support/sustained-writes.ts';

const NEARBY = { networkMs: [15, 25] } as const;
const save = ({ cluster }: OpenTab, title: string) =>
  cluster.transact({ then: [{ put: 'title', value: title }, ...transactionOf(12).then] });

describe('a forwarded write that waits for the uplink', () => {
  it.each([
    ['abc', 'closeWithGoodbye'],
    ['abc', 'crash'],
    ['ab', 'closeWithGoodbye'],
    ['ab', 'crash'],
  ] as const)('does not overwrite a later page’s write in %s, after %s()', (letters, ending) =>
    inTabs(async (tabs) => {
      const [leader, writer] = await tabs.gather(letters);
      leader.tab.browser.uplink.limit = DSL;
      void save(writer, 'before').catch(() => undefined);
      await tabs.sleep(2000);
      writer.tab[ending]();
      const { cluster } = await tabs.open(writer.tab);
      await cluster.put('title', 'after');
      await tabs.sleep(30_000);
      expect((await cluster.get('title'))?.value).toBe('after');
    }, NEARBY)(),
  );

  it(
    'takes effect once if its link is replaced',
    inTabs(async (tabs) => {
      const [leader, writer] = await tabs.openThree();
      leader.tab.browser.uplink.limit = DSL;
      const saving = save(writer, 'saved');
      await tabs.sleep(2000);
      tabs.links.reset(writer.tab.page, 'direct');
      await saving;
      expect(await leader.cluster.get('title')).toMatchObject({ value: 'saved', version: 1 });
    }, NEARBY),
  );

  it(
    'does not delay its tab’s next small write once it has timed out',
    inTabs(async (tabs) => {
      const [leader, { cluster }] = await tabs.openThree();
      leader.tab.browser.uplink.limit = DSL;
      await expect(cluster.transact(transactionOf(12), { timeoutMs: 2000 })).rejects.toThrow();
      await cluster.put('small', 'x', { timeoutMs: 2000 });
    }, NEARBY),
  );
});

describe('a large write does not block the log', () => {
  async function expectPrompt(tabs: SimTabs, saving: Promise<unknown>, other: OpenTab): Promise<void> {
    const holder = await hold(other);
    const durations = await repeat(tabs, 5000, 500, () => other.cluster.put('small', 'x'));
    expect(await other.cluster.get('title')).toBeNull();
    await saving;
    expect(Math.max(...durations)).toBeLessThan(2000);
    expect(holder.isAborted).toBe(false);
  }

  it(
    'if it is made without a leader, and its tab wins the election',
    inTabs(async (tabs) => {
      const [, winner, other] = await tabs.openThree();
      await winner.cluster.put('small', 'x');
      winner.tab.browser.uplink.limit = DSL;
      replicaOf(winner).driver.campaign();
      const saving = save(winner, 'saved');
      await tabs.until(() => winner.cluster.status.role === 'leader');
      await expectPrompt(tabs, saving, other);
    }, NEARBY),
  );

  it(
    'if its tab loses the leadership and regains it',
    inTabs(async (tabs) => {
      const [leader, rival, other] = await tabs.openThree();
      leader.tab.browser.uplink.limit = DSL;
      const saving = save(leader, 'saved');
      for (const candidate of [rival, leader]) {
        await tabs.sleep(1500);
        replicaOf(candidate).driver.campaign();
        await tabs.until(() => candidate.cluster.status.role === 'leader');
      }
      await expectPrompt(tabs, saving, other);
    }, NEARBY),
  );

  it(
    'if the room is more than half full',
    inTabs(async (tabs) => {
      const [leader, other] = await tabs.openThree();
      const { raft } = replicaOf(leader);
      await leader.cluster.transact(transactionOf(20, 'old'));
      Object.assign(raft.options, { maxStateBytes: 1.9 * raft.stateBytes });
      await tabs.sleep(6000);
      leader.tab.browser.uplink.limit = DSL;
      await expectPrompt(tabs, save(leader, 'saved'), other);
    }, NEARBY),
  );
});

it(
  'a leader’s write that times out before it is admitted fails, and never takes effect',
  inTabs(async (tabs) => {
    const [{ tab, cluster }] = await tabs.openThree();
    tab.browser.uplink.limit = DSL;
    const saving = cluster.transact(transactionOf(12), { timeoutMs: 2000 });
    await expect(saving).rejects.toMatchObject({ code: 'timed-out', outcome: 'failed' });
    await tabs.sleep(1000);
    const { sentBytes } = tab.browser.uplink;
    await tabs.sleep(20_000);
    expect(tab.browser.uplink.sentBytes - sentBytes).toBeLessThan(100_000);
    expect(await cluster.entries({ prefix: 'row/' })).toEqual([]);
  }, NEARBY),
);

it.each(['put', 'get'] as const)(
  'a follower’s %s waits while a new leader sends the log to a voter that its quorum needs',
  (call) =>
    inTabs(async (tabs) => {
      const [leader, next, lagging, { cluster }] = await tabs.gather('KLMa');
      lagging.tab.browser.sleep();
      await leader.cluster.transact(transactionOf(30));
      next.tab.browser.uplink.limit = DSL;
      leader.tab.crash();
      lagging.tab.browser.wake();
      await tabs.until(() => next.cluster.status.role === 'leader');
      await tabs.sleep(500);
      const calledAt = tabs.time.now;
      await (call === 'put' ? cluster.put('small', 'x') : cluster.get('small'));
      expect(tabs.time.now - calledAt).toBeGreaterThan(10_000);
    }, NEARBY)(),
);
