import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { configurationInForce } from '../../../../src/core/raft/state.ts';
import { Roster } from '../../../../src/rooms/library/worker/voters/roster.ts';
import { inTabs, votersIn, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';
import { gateCount, gateSample } from '../../../support/gate-sample.ts';

/** The calls of several tabs are a little further apart with each seed. */
const SEEDS = Number(process.env['SEEDS'] ?? gateCount(2, 8));
const DYNAMIC = { quorum: 'dynamic' } as const;

async function timeOf(tabs: SimTabs, work: Promise<unknown>): Promise<number> {
  const start = tabs.time.now;
  await work;
  return tabs.time.now - start;
}

/** Returns the voters of each settled configuration that the tab's log has got since. */
function changesIn({ tab }: OpenTab): () => string[] {
  const raft = tab.worker?.replica?.raft;
  if (raft === undefined) throw new Error('the node runs');
  const { index: start } = configurationInForce(raft);
  return () =>
    raft.configurations
      .filter(({ index, configuration }) => index > start && configuration.outgoing === null)
      .map(({ configuration }) =>
        configuration.members.flatMap(({ name, kind }) => (kind === 'voter' ? name : [])).join(''),
      );
}

describe('votes', () => {
  it.each([
    ['a', 3, 'A'],
    ['ab', 3, 'A'],
    ['abb', 3, 'A'],
    ['aab', 3, 'ABC'],
    ['aaab', 3, 'ABD'],
    ['aabc', 3, 'ACD'],
    ['abcd', 3, 'ABC'],
    ['abcd', 5, 'ABC'],
    ['aabcdef', 5, 'ACDEF'],
  ] as const)('in browsers %s, with at most %i voters, are assigned to %s', (letters, voters, expected) =>
    inTabs(async (tabs) => {
      tabs.policy = { voters };
      const all: OpenTab[] = await tabs.gather(letters);
      expect(all.map(votersIn)).toEqual(all.map(() => expected));
    })(),
  );

  it(
    'follow the creator’s policy, even after snapshots and restarts',
    inTabs(async (tabs) => {
      tabs.policy = { quorum: 'dynamic', voters: 5 };
      const [founder] = await tabs.gather('a');
      founder.tab.worker?.replica?.driver.compact();
      await tabs.sleep(1000);
      founder.tab.crash();
      tabs.policy = { quorum: 'fixed', voters: 3 };
      await tabs.open(founder.tab);
      const [last] = (await tabs.gather('bcde')).reverse() as [OpenTab];
      expect([votersIn(last), last.cluster.status.quorum]).toEqual(['ABCDE', 'dynamic']);
    }),
  );

  it.each([
    ['said goodbye', 500, ({ tab }: OpenTab) => tab.closeWithGoodbye()],
    ['is silent', 7000, ({ tab }: OpenTab) => tab.crash()],
  ])('are reassigned from a voter that %s, within %i ms', (_, limitMs, end) =>
    inTabs(async (tabs) => {
      const [a, b, c, , , f] = await tabs.gather('abcdef');
      for (const voter of [b, a]) {
        const name = voter.cluster.status.name ?? '';
        end(voter);
        // A voter tells the time, because an idle learner gets its entries late.
        const isReplaced = () => votersIn(c).length === 3 && !votersIn(c).includes(name);
        expect(await timeOf(tabs, tabs.until(isReplaced))).toBeLessThan(limitMs);
        await f.cluster.put('k', name);
        await tabs.sleep(500);
      }
    })(),
  );

  it(
    'in a fixed quorum stay with three browsers, any two of which can write the next day',
    inTabs(async (tabs) => {
      const [a, b, c] = await tabs.gather('abc');
      await c.cluster.close();
      await tabs.sleep(120_000);
      b.tab.closeWithGoodbye();
      await a.cluster.close();
      await tabs.open(b.tab);
      const back = await tabs.open(c.tab);
      await back.cluster.put('k', 'v');
      expect(votersIn(back)).toBe('ABC');
    }),
  );

  it(
    'are placed so that the room survives the loss of a browser with two tabs',
    inTabs(async (tabs) => {
      const [first, second, guest] = await tabs.gather('aabcd');
      for (const { tab } of [first, second]) tab.crash();
      await guest.cluster.put('k', 'v');
    }),
  );

  it.each(['closeWithGoodbye', 'crash'] as const)(
    'in a dynamic quorum shrink to the last open tab (%s)',
    (end) =>
      inTabs(async (tabs) => {
        tabs.policy = DYNAMIC;
        const [host, ...guests] = await tabs.gather('abc');
        for (const { tab } of guests) {
          tab[end]();
          await tabs.sleep(10_000);
        }
        await host.cluster.put('k', 'v');
        expect(votersIn(host)).toBe('A');
      })(),
  );

  it.each([
    ['fixed', 'abc', 0],
    ['fixed', 'abcd', 1],
    ['dynamic', 'abc', 3],
    ['fixed', 'aaa', 3],
  ] as const)(
    'in a %s quorum of browsers %s move at most %i times while a voter reloads repeatedly',
    (quorum, letters, most) =>
      inTabs(async (tabs) => {
        tabs.policy = { quorum };
        const [a, b] = (await tabs.gather(letters)) as unknown as [OpenTab, OpenTab];
        const changes = changesIn(a);
        for (let reloads = 0; reloads < 15; reloads += 1) {
          b.tab.closeWithGoodbye();
          await tabs.sleep(300);
          await tabs.open(b.tab);
          await tabs.sleep(2000);
        }
        expect(changes().length).toBeLessThanOrEqual(most);
        await tabs.sleep(40_000);
        expect(votersIn(a)).toHaveLength(3);
      })(),
  );

  it(
    'move once while the links of all followers fail in turn',
    inTabs(async (tabs) => {
      tabs.policy = DYNAMIC;
      const [a, ...others] = await tabs.gather('abcd');
      const changes = changesIn(a);
      for (const { tab } of [...others, ...others, ...others]) {
        tab.browser.isOffline = true;
        await tabs.sleep(5000);
        tab.browser.isOffline = false;
        await tabs.sleep(3000);
      }
      expect(changes()).toEqual(['ACD']);
    }),
  );
});

describe('a goodbye message', () => {
  it.each(gateSample(2, [1, 2, 3, 4, 5]))(
    'from the leader lets the next write complete within 300 ms (seed %i)',
    (seed) =>
      inTabs(
        async (tabs) => {
          const [a, b, c] = await tabs.gather('abc');
          a.tab.closeWithGoodbye();
          const writes = Promise.all([b, c].map(({ cluster }) => cluster.put('k', 'v')));
          expect(await timeOf(tabs, writes)).toBeLessThan(300);
        },
        { seed, networkMs: [1, 8] },
      )(),
  );

  it.each([0, 1])(
    'from tab %i deletes its ephemeral key immediately, even if the data channels drop the message',
    (at) =>
      inTabs(async (tabs) => {
        const all = await tabs.gather('abc');
        const { tab, cluster } = all[at] ?? expect.unreachable();
        await cluster.put('here', 'v', { ephemeral: true });
        await tabs.sleep(3000);
        tabs.links.paths.blockDirect(tab.browser);
        tab.closeWithGoodbye();
        const isFree = async () => (await all[2].cluster.get('here')) === null;
        expect(await timeOf(tabs, tabs.until(isFree))).toBeLessThan(1000);
      })(),
  );

  it(
    'that arrives after its tab has reloaded has no effect',
    inTabs(async (tabs) => {
      const [a, b] = await tabs.gather('abcd');
      const changes = changesIn(a);
      await b.cluster.put('old', 'v', { ephemeral: true });
      tabs.taps.goodbyeDelays = () => [2000, 3000];
      b.tab.closeWithGoodbye();
      const back = await tabs.open(b.tab);
      await back.cluster.put('new', 'v', { ephemeral: true });
      await tabs.sleep(5000);
      expect([changes(), (await a.cluster.entries()).map(({ key }) => key)]).toEqual([[], ['new']]);
    }),
  );
});

describe('a voter without a leader', () => {
  it.each(gateSample(2, [1, 2, 3, 4, 5]))(
    'can write within 300 ms of connecting to a returning voter (seed %i)',
    (seed) =>
      inTabs(
        async (tabs) => {
          const [a, b, c] = await tabs.gather('abc');
          for (const { tab } of [a, b]) tab.crash();
          await tabs.sleep(10_000);
          await tabs.open(b.tab);
          await tabs.until(() => c.cluster.status.outage?.needed !== 1);
          expect(await timeOf(tabs, c.cluster.put('k', 'v'))).toBeLessThan(300);
        },
        { seed, networkMs: [1, 8] },
      )(),
  );

  it(
    'starts an early election once per page load of another voter, but not for itself or a learner',
    inTabs(async (tabs) => {
      tabs.policy = { voters: 5 };
      const all = await tabs.gather('abcdef');
      const [a, b, , , , learner] = all;
      for (const { tab } of all) tab.crash();
      const hurry = vi.fn();
      tabs.options.onReplica = ({ driver }) => (driver.hurry = hurry);
      await tabs.open(a.tab);
      await tabs.sleep(5000);
      delete tabs.options.onReplica;
      await tabs.open(learner.tab);
      await tabs.sleep(5000);
      expect(hurry.mock.calls).toEqual([]);

      await tabs.open(b.tab);
      await tabs.sleep(5000);
      // The voter tells its presence again, because its browser now stores another member.
      await tabs.open(tabs.openTab(b.tab.browser));
      await tabs.sleep(5000);
      expect(hurry.mock.calls).toEqual([[null]]);
    }),
  );
});

describe('locks and ephemeral keys are released within a second', () => {
  async function own({ cluster }: OpenTab): Promise<AbortSignal> {
    await cluster.put('here', 'yes', { ephemeral: true });
    return new Promise((held) => {
      cluster.locks.request('job', ({ signal }) => new Promise(() => held(signal))).catch(() => undefined);
    });
  }
  async function expectReleased(tabs: SimTabs, { cluster }: OpenTab): Promise<void> {
    expect(
      await timeOf(
        tabs,
        cluster.locks.request('job', () => undefined),
      ),
    ).toBeLessThan(1000);
    expect(await cluster.get('here')).toBeNull();
  }

  it.each([0, 1, 3] as const)('when tab %i of four browsers closes, after its signal has aborted', (at) =>
    inTabs(async (tabs) => {
      const all = await tabs.gather('abcd');
      const signal = await own(all[at]);
      all[at].tab.closeWithGoodbye();
      expect(signal.aborted).toBe(true);
      await expectReleased(tabs, all[2]);
    })(),
  );

  it(
    'when a tab crashes while another tab is open in its browser',
    inTabs(async (tabs) => {
      const [, b, , second] = await tabs.gather('abcc');
      await own(second);
      second.tab.crash();
      await expectReleased(tabs, b);
    }),
  );

  it(
    'when a lone tab reloads',
    inTabs(async (tabs) => {
      const [a] = await tabs.gather('a');
      await own(a);
      a.tab.closeWithGoodbye();
      await expectReleased(tabs, await tabs.open(a.tab));
    }),
  );
});

describe('close()', () => {
  it.each([
    ['ab', [0], 1],
    ['abc', [0, 1], 2],
    ['abc', [1, 2], 0],
    ['abcde', [0, 1, 2, 3], 4],
  ] as const)(
    'hands over a dynamic quorum (browsers %s) from tabs %j to tab %i',
    async (letters, closing, stays) => {
      for (let seed = 1; seed <= SEEDS; seed += 1)
        await inTabs(
          async (tabs) => {
            tabs.policy = DYNAMIC;
            const all: OpenTab[] = await tabs.gather(letters);
            await all[0]?.cluster.put('before', '1');
            const closed = closing.map((at) =>
              tabs.sleep(tabs.time.draw([0, 10 * seed - 10])).then(() => all[at]?.cluster.close()),
            );
            await Promise.all(closed);
            expect(await all[stays]?.cluster.get('before'), `seed ${seed}`).toMatchObject({ value: '1' });
          },
          { seed },
        )();
    },
  );

  it(
    'keeps the sole vote in a fixed quorum, so the host can write alone the next day',
    inTabs(async (tabs) => {
      const [host, guest] = await tabs.gather('ab');
      await host.cluster.close();
      await tabs.until(() => guest.cluster.status.outage !== null);
      expect(guest.cluster.status.outage).toEqual({ cause: 'others-left', missing: ['A'], needed: 1 });
      await guest.cluster.close();
      await (await tabs.open(host.tab)).cluster.put('k', 'v');
    }),
  );
});

describe('leave()', () => {
  it(
    'rejects instead of handing the vote to a stand-in while another browser’s tab has not caught up',
    inTabs(async (tabs) => {
      const [first, second, third] = await tabs.gather('AAA');
      // The other browser's announcement never arrives, so its tab never counts as caught up.
      const own = first.cluster.status.members.map(({ id }) => id);
      const intentOf = Reflect.get(Roster.prototype, 'intentOf');
      const spy = vi.spyOn(Roster.prototype, 'intentOf').mockImplementation(function (this: Roster, member) {
        return own.some((id) => id === member) ? intentOf.call(this, member) : null;
      });
      onTestFinished(() => spy.mockRestore());
      await tabs.gather('B');
      for (const { tab } of [first, second, third]) tab.close();
      const { cluster } = await tabs.open(tabs.openTab(first.tab.browser));
      await cluster.put('k', 'v', { timeoutMs: 30_000 });
      await expect(cluster.leave()).rejects.toMatchObject({ code: 'not-handed-over' });
    }),
  );

  it.each([
    ['ab', [0], 1],
    ['abc', [0, 1], 2],
    ['abc', [1, 2], 0],
    ['aab', [0, 1], 2],
  ] as const)(
    'hands over a fixed quorum (browsers %s) from tabs %j to tab %i, and deletes the replicas',
    (letters, leaving, stays) =>
      inTabs(async (tabs) => {
        const all: OpenTab[] = await tabs.gather(letters);
        await Promise.all(leaving.map(async (at) => all[at]?.cluster.leave()));
        await all[stays]?.cluster.put('k', 'v');
        expect(all[stays]?.cluster.status.members).toHaveLength(1);
        for (const at of leaving)
          expect([all[at]?.cluster.status.phase, all[at]?.tab.browser.storage.members]).toEqual([
            'closed',
            [],
          ]);
      })(),
  );

  it.each([0, 1])('shows no status message in tab %i except that it is closed', (at) =>
    inTabs(async (tabs) => {
      const { cluster } = (await tabs.gather('ab'))[at] ?? expect.unreachable();
      const shown: unknown[] = [];
      cluster.addEventListener('change', ({ status: { phase, message } }) => {
        if (phase !== 'ready' || message !== null) shown.push([phase, message]);
      });
      await cluster.leave();
      expect(shown).toEqual([['closed', 'This cluster was closed.']]);
    })(),
  );

  it(
    'makes the browser forget the cluster',
    inTabs(async (tabs) => {
      const [, guest] = await tabs.gather('ab');
      await guest.cluster.leave();
      await expect(guest.cluster.leave()).rejects.toMatchObject({ code: 'closed' });
      expect((await guest.tab.openCluster({ app: 'test' })).invitation).not.toBe(tabs.invitation);
    }),
  );

  it(
    'closes an observer, which has nothing to hand over',
    inTabs(
      async (tabs) => {
        const [, , , observer] = await tabs.gather('abcd');
        expect(observer.cluster.status.role).toBe('observer');
        await observer.cluster.leave();
        expect(observer.tab.browser.storage.members).toEqual([]);
      },
      { limits: { maxMembers: 3 } },
    ),
  );

  it(
    'does not make the last member wait for a tab that cannot join',
    inTabs(
      async (tabs) => {
        const [only] = await tabs.gather('a');
        await tabs.open();
        await tabs.sleep(5000);
        expect(only.cluster.status.members).toHaveLength(1);
        expect(await timeOf(tabs, only.cluster.leave())).toBeLessThan(1000);
        expect(only.tab.browser.storage.members).toHaveLength(1);
      },
      { limits: { maxMembers: 1 } },
    ),
  );

  it(
    'keeps the data of the only member',
    inTabs(async (tabs) => {
      const [only] = await tabs.gather('a');
      await only.cluster.put('k', 'v');
      await only.cluster.leave();
      expect(await (await tabs.open(only.tab)).cluster.get('k')).toMatchObject({ value: 'v' });
    }),
  );

  it(
    'reports a failed handover in bounded time, and close() does not wait',
    inTabs(async (tabs) => {
      const [a, b, c] = await tabs.gather('abc');
      for (const { tab } of [a, b, c]) tab.browser.isOffline = true;
      await tabs.sleep(5000);
      expect(await timeOf(tabs, b.cluster.close())).toBeLessThan(1500);
      const leaving = expect(a.cluster.leave()).rejects.toMatchObject({
        code: 'not-handed-over',
        outcome: 'failed',
      });
      expect(await timeOf(tabs, leaving)).toBeLessThan(7000);
      expect([a.cluster.status.phase, a.tab.browser.storage.members.length]).toEqual(['closed', 1]);
    }),
  );

  // The seed decides which of the two pages dials.
  it.each([1, 2, 3].flatMap((seed) => ([0, 1] as const).map((moved) => [moved, seed] as const)))(
    'hands over just after the device of tab %i has changed its network (seed %i)',
    (moved, seed) =>
      inTabs(
        async (tabs) => {
          const both = await tabs.gather('ab');
          const { browser } = both[moved].tab;
          await tabs.sleep(5000);
          tabs.links.paths.blockDirect(browser);
          browser.isOffline = true;
          browser.isOffline = false;
          await both[0].cluster.leave();
          expect(both[0].tab.browser.storage.members).toEqual([]);
        },
        { seed, networkMs: [30, 30] },
      )(),
  );

  it(
    'does not take a working connection to a learner for one that is being replaced',
    inTabs(async (tabs) => {
      const [a, b, c] = await tabs.gather('abcd');
      expect(votersIn(a)).toBe('ABC');
      for (const { tab } of [b, c]) tab.browser.sleep();
      const leaving = expect(a.cluster.leave()).rejects.toMatchObject({ code: 'not-handed-over' });
      expect(await timeOf(tabs, leaving)).toBeLessThan(7000);
    }),
  );

  it.each([4000, 16_000, 24_000])(
    'waits for at most one attempt to reconnect to laptops that fell asleep %i ms ago',
    (afterMs) =>
      inTabs(async (tabs) => {
        const [a, ...others] = await tabs.gather('abbcc');
        for (const { tab } of [others[0], others[2]]) tab.browser.sleep();
        await tabs.sleep(afterMs);
        const leaving = expect(a.cluster.leave()).rejects.toMatchObject({ code: 'not-handed-over' });
        expect(await timeOf(tabs, leaving)).toBeLessThan(21_000);
      })(),
  );
});

describe('the status', () => {
  it.each([
    ['a', [false]],
    ['ab', [true, false]],
    ['aab', [false, false, false]],
    ['abc', [false, false, false]],
  ])('in browsers %s reports which tabs are essential: %j', (letters, expected) =>
    inTabs(async (tabs) => {
      const all: OpenTab[] = await tabs.gather(letters);
      expect(all.map(({ cluster }) => cluster.status.isEssential)).toEqual(expected);
    })(),
  );

  it(
    'distinguishes a disconnected tab from one whose peers have left',
    inTabs(async (tabs) => {
      const [a, b, c] = await tabs.gather('abc');
      c.tab.browser.isOffline = true;
      await tabs.sleep(5000);
      expect(c.cluster.status.outage).toEqual({ cause: 'cut-off', missing: ['A', 'B'], needed: 1 });
      expect([a, b].map(({ cluster }) => cluster.status.isEssential)).toEqual([true, true]);
      c.tab.crash();
      b.tab.closeWithGoodbye();
      await tabs.sleep(5000);
      expect(a.cluster.status.outage).toEqual({ cause: 'others-left', missing: ['B', 'C'], needed: 1 });
    }),
  );
});
