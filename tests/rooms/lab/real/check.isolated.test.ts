import { beforeAll, describe, expect, it, vi } from 'vitest';
import type { CheckReport, LabInstruction, Tabraft } from '../../../../src/lab/model/api.ts';
import { installGlobals } from '../../../sim/page/globals.ts';
import { journalOf } from '../../../sim/page/journal.ts';
import { LabTab } from '../../../sim/page/lab-tab.ts';
import { Lab } from '../../../sim/page/lab.ts';
import { SimBrowser } from '../../../../src/rooms/simulated-browser/device/browser.ts';

// Load these ahead, because loading takes real time, which the simulation does not wait for.
await import('../../../../src/lab/real/api/check/check.ts');
await import('../../../../src/instruments/proxy/presets.ts');

beforeAll(async () => {
  for (const level of ['info', 'warn'] as const) vi.spyOn(console, level).mockImplementation(() => undefined);
  await installGlobals();
  vi.stubGlobal('sessionStorage', { getItem: () => null, removeItem: () => undefined });
});

type At = (<T>(use: (api: Tabraft) => Promise<T>) => Promise<T>) & { readonly tab: LabTab };

function at(tab: LabTab): At {
  return Object.assign(<T>(use: (api: Tabraft) => Promise<T>) => tab.use(({ api }) => use(api)), { tab });
}

function inLab(body: (tabs: Record<'A' | 'B' | 'C', At>, lab: Lab) => Promise<void>): Promise<void> {
  return Lab.run(1, async (lab) => {
    const tabs = { A: at(await lab.open()), B: at(await lab.open()), C: at(await lab.open()) };
    await lab.time.sleep(3000);
    await body(tabs, lab);
  });
}

/** Adds a tab of another browser profile to the cluster of `host`. */
async function openElsewhere(lab: Lab, host: At): Promise<LabTab> {
  const tab = new LabTab(lab, new SimBrowser(lab.time, lab.options.diskMs));
  await tab.load(new URL(host.tab.controller.view.joinLink).hash);
  await at(tab)((api) => api.ready());
  return tab;
}

const start = (api: Tabraft): Promise<void> => api.check.start();
const finish = (api: Tabraft): Promise<CheckReport> => api.check.finish();
const set = (key: string, val: string | null): LabInstruction => ({ op: 'SET', key, val });
const assert = (key: string, val: string | null): LabInstruction => ({ op: 'ASSERT', key, val });
const unescaped = (text: string): string => text.replaceAll('&#34;', '"');
const endsOf = ({ history }: CheckReport): string[] =>
  history.flatMap(({ type, process, f, key }) => (type === 'invoke' ? [] : `${process} ${f} ${key} ${type}`));
const faultsIn = ({ html }: CheckReport): string[] =>
  Array.from(
    html.matchAll(/class="fault (\w+)"><rect.*?data-why="Fault: (.*?)\."/g),
    ([, kind, label]) => `${kind}: ${label}`,
  );

describe('a check', () => {
  it('records each kind of call in all tabs, and keeps the algorithms’ keys apart', () =>
    inLab(async ({ A, B, C }) => {
      await A((api) => api.raft.put('unused', 'old'));
      await A(start);
      await A((api) => api.raft.put('x', '1'));
      await B((api) => api.raft.cas('x', '1', '2'));
      await B((api) => api.raft.cas('x', '1', '3'));
      await C((api) => api.abd.get('x'));
      await C((api) => api.abd.put('x', '9'));
      await C((api) => api.raft.transact([assert('x', '2'), set('y', '1'), set('x', null)]));
      await A((api) => api.raft.states(['x', 'y']));
      await B((api) => api.raft.states());
      await B((api) => api.raft.put('', 'invalid'));
      await B.tab.submit({ kind: 'put', algorithm: 'raft', key: 'y', value: 'from the form' });
      await C((api) => Promise.all([api.raft.get('y'), api.abd.get('x')]));
      const report = await B(finish);
      expect(report).toMatchObject({ verdict: 'linearizable', operations: 11, explanation: [] });
      expect(endsOf(report).slice(0, 9)).toEqual([
        'A put raft:x ok',
        'B cas raft:x ok',
        'B cas raft:x ok',
        'C get abd:x ok',
        'C put abd:x ok',
        'C transact  ok',
        'A transact  ok',
        'B transact  ok',
        'B put raft:y ok',
      ]);
      expect(endsOf(report).slice(9).sort()).toEqual(['C get raft:y ok', 'C.1 get abd:x ok']);
      expect(unescaped(report.html)).toContain('B: read "raft:x" nothing, "raft:y" "1".');
      expect(faultsIn(report)).toEqual([]);
    }));

  it('lets an ASSERT see the transaction’s earlier SETs', () =>
    inLab(async ({ A }) => {
      await A(start);
      const transact = async (...list: LabInstruction[]) =>
        (await A((api) => api.raft.transact(list))).outcome;
      expect(await transact(set('x', '1'), assert('x', '1'), set('x', '2'))).toBe('ok');
      expect(await transact(set('x', '3'), assert('x', '2'))).toBe('failed');
      expect(await transact(assert('x', '2'))).toBe('ok');
      expect(await transact(assert('y', null), set('x', '4'))).toBe('ok');
      await A((api) => api.raft.get('x'));
      expect(await A(finish)).toMatchObject({ verdict: 'linearizable', operations: 5 });
    }));

  it('runs a call with the arguments that it had when it was made', () =>
    inLab(async ({ A }) => {
      await A(start);
      const change = set('x', '1');
      const writing = A((api) => api.raft.transact([change]));
      change.val = '2';
      await writing;
      expect(await A((api) => api.raft.get('x'))).toMatchObject({ value: '1' });
    }));

  it.each<[string, (api: Tabraft) => Promise<unknown>, string]>([
    ['get', (api) => api.raft.get('x', { consistency: 'local' }), 'C: get, read nothing'],
    ['states', (api) => api.raft.states(['x'], { consistency: 'local' }), 'C: read "x" nothing'],
    [
      'states of all keys',
      (api) => api.raft.states(undefined, { consistency: 'local' }),
      'C: read "x" nothing',
    ],
  ])('finds a stale local %s', (_, read, line) =>
    inLab(async ({ A, C }) => {
      await A(start);
      await A((api) => api.faults.preset('isolate', 'C'));
      await A((api) => api.raft.put('x', '1'));
      await C(read);
      const { verdict, explanation, history } = await A(finish);
      expect(verdict).toBe('not linearizable');
      const index = history.findIndex(({ process }) => process === 'C');
      expect(explanation[0]).toContain(`once the local read at history[${index}] returns`);
      expect(explanation[1]?.trim()).toBe(line);
    }),
  );

  it('counts a write as unknown if its page reloads, and goes on recording in the new page and in a new tab', () =>
    inLab(async ({ A, B }, lab) => {
      await A(start);
      await A((api) => api.faults.set({ id: 'late', kind: 'hold', from: 'A', to: 'B' }));
      void B((api) => api.raft.put('x', '1'));
      await lab.time.sleep(500);
      await B.tab.loadAgain();
      await A((api) => api.faults.clear());
      expect(await B((api) => api.raft.get('x'))).toMatchObject({ value: '1' });
      const D = at(await lab.open());
      await D((api) => api.raft.put('x', '2'));
      await B((api) => api.raft.get('x'));
      const report = await D(finish);
      expect(report).toMatchObject({ verdict: 'linearizable', operations: 4 });
      expect(endsOf(report)).toEqual(['B.1 get x ok', 'D put x ok', 'B.1 get x ok']);
    }));

  it('counts the retries of a session’s write as one write', () =>
    inLab(async ({ A, B, C }) => {
      await A(start);
      const opened = await A((api) => api.raft.openSession());
      const id = opened.outcome === 'ok' ? opened.session : 0;
      const put = (value: string, sequence: number) => (api: Tabraft) =>
        api.raft.put('x', value, { session: { id, sequence, lowestPending: 1 }, timeoutMs: 500 });
      await A((api) => api.faults.set({ id: 'deaf', kind: 'drop', from: 'A', to: 'B' }));
      expect(await B(put('1', 1))).toMatchObject({ outcome: 'unknown' });
      await C((api) => api.raft.put('x', '2'));
      expect(await C(put('1', 1))).toMatchObject({ outcome: 'ok' });
      await C((api) => api.raft.get('x'));
      await A((api) => api.node.crash('C'));
      expect(await C(put('3', 2))).toMatchObject({ outcome: 'failed' });
      const report = await A(finish);
      expect(report.verdict).toBe('linearizable');
      expect(endsOf(report)).toEqual(['C put x ok', 'B put x ok', 'C get x ok', 'C put x fail']);
    }));

  it('draws network faults, pauses, crashes, restarts, reloads and closed tabs', () =>
    inLab(async ({ A, B, C }, lab) => {
      const step = async (fault: () => unknown): Promise<void> => {
        await fault();
        await lab.time.sleep(500);
        await A((api) => api.raft.put('x', '1'));
      };
      await A(start);
      await step(() => A((api) => api.faults.set({ id: '<b>', kind: 'drop', from: 'C' })));
      await step(() => A((api) => api.faults.clear()));
      for (const action of ['pause', 'resume', 'crash', 'restart', 'restart'] as const)
        await step(() => B((api) => api.node[action]()));
      await step(() => C.tab.loadAgain());
      await step(() => lab.open());
      await step(async () => {
        C.tab.crash();
        await C.tab.load();
      });
      await step(() => lab.close(B.tab));
      const report = await A(finish);
      expect(faultsIn(report)).toEqual([
        'network: rule “&#60;b&#62;” (drop everything from C)',
        'pause: B paused',
        'crash: B crashed',
        'crash: B restarted',
        'reload: C reloaded',
        'reload: C reloaded',
        'reload: B closed',
      ]);
      expect(report.html).toContain('Reloaded or closed tab');
    }));

  it('does not touch the journal before it starts or after it ends', () =>
    inLab(async ({ A, B }, lab) => {
      const journal = journalOf(lab.browser);
      const usesOfCalls = async (): Promise<number> => {
        await lab.time.sleep(100);
        const before = journal.uses;
        await B((api) => Promise.all([api.raft.put('y', '1'), api.abd.get('y'), api.cluster.put('z', '1')]));
        await B((api) => api.node.restart());
        return journal.uses - before;
      };
      expect(await usesOfCalls()).toBe(0);
      await A(start);
      await expect(A(finish)).rejects.toThrow('No call succeeded');
      expect(await usesOfCalls()).toBe(0);
    }));
});

describe('start rejects', () => {
  it('while a check is running, which goes on', () =>
    inLab(async ({ A, B }) => {
      await expect(A(finish)).rejects.toThrow('No check is running');
      await A(start);
      await A((api) => api.raft.put('x', '1'));
      await expect(B(start)).rejects.toThrow('already running');
      expect(await B(finish)).toMatchObject({ operations: 1 });
      await B(start);
      await B((api) => api.raft.get('y'));
      expect(await A(finish)).toMatchObject({ operations: 1 });
    }));

  it('if a frozen tab does not acknowledge, and works once it has thawed', () =>
    inLab(async ({ A, C }, lab) => {
      const thaw = C.tab.freeze();
      await expect(A(start)).rejects.toThrow('did not acknowledge');
      thaw();
      await lab.time.sleep(3000);
      await A(start);
    }));

  it('at once if a member is in another browser profile', () =>
    inLab(async ({ A }, lab) => {
      await openElsewhere(lab, A);
      const before = lab.time.now;
      await expect(A(start)).rejects.toThrow('No tab of this browser profile runs D.');
      expect(lab.time.now - before).toBeLessThan(1000);
    }));

  it('without a quorum, because it cannot list the keys', () =>
    inLab(async ({ A }) => {
      await A((api) => api.faults.preset('isolate', 'A'));
      await expect(A(start)).rejects.toThrow('The check cannot start.');
      await expect(A(finish)).rejects.toThrow('No check is running');
    }));
});

describe('finish rejects', () => {
  type Step = (tabs: Record<'A' | 'B' | 'C', At>, lab: Lab) => Promise<unknown>;
  const nothing: Step = () => Promise.resolve();
  const holdB = (api: Tabraft) => api.faults.set({ id: 'late', kind: 'hold', from: 'B' });
  const SOON = { timeoutMs: 200 };
  const EARLIER = 'An earlier write of "x" was in flight or had an unknown outcome';

  it.each<[name: string, before: Step, during: Step, reason: string]>([
    ['a Raft key existed', ({ A }) => A((api) => api.raft.put('x', '0')), nothing, '"x" existed before'],
    [
      'an ABD key existed',
      ({ A }) => A((api) => api.abd.put('x', '1')),
      ({ B }) => B(async (api) => [await api.abd.get('x'), await api.abd.put('x', '1')]),
      '"x" had a value that no recorded write explains',
    ],
    [
      'a write was in flight at the start',
      async ({ B }) => {
        await B(holdB);
        void B((api) => api.raft.put('x', '1'));
      },
      nothing,
      EARLIER,
    ],
    [
      'an earlier page’s write was in flight when it unloaded',
      async ({ B }, lab) => {
        await B(holdB);
        void B((api) => api.raft.put('x', '1'));
        await lab.time.sleep(0); // A browser unloads a page in a later task than the call's.
        await B.tab.loadAgain();
      },
      nothing,
      EARLIER,
    ],
    [
      'an earlier page’s write was in flight when it was killed',
      async ({ B }, lab) => {
        await B(holdB);
        void B((api) => api.raft.put('x', '1'));
        await lab.time.sleep(10);
        B.tab.crash();
        await B.tab.load();
      },
      nothing,
      EARLIER,
    ],
    [
      'an earlier page’s write had an unknown outcome, and it was killed',
      async ({ B }) => {
        await B((api) => holdB(api).then(() => api.raft.put('x', '1', SOON)));
        B.tab.crash();
        await B.tab.load();
        await B((api) => api.raft.put('x', '2', SOON));
      },
      nothing,
      EARLIER,
    ],
    [
      'an earlier write had an unknown outcome',
      ({ B }) => B((api) => holdB(api).then(() => api.raft.put('x', '1', SOON))),
      nothing,
      EARLIER,
    ],
    [
      'a tab put through `cluster`',
      nothing,
      ({ B }) => B((api) => api.cluster.put('x', '1')),
      'tabraft.cluster',
    ],
    [
      'a tab deleted through `cluster`',
      nothing,
      ({ B }) => B((api) => api.cluster.delete('x')),
      'tabraft.cluster',
    ],
    [
      'a tab ran a transaction through `cluster`',
      nothing,
      ({ B }) => B((api) => api.cluster.transact({ then: [{ delete: 'x' }] })),
      'tabraft.cluster',
    ],
    [
      'a built-in test ran',
      nothing,
      ({ B }) => B((api) => api.tests.run('read-after-write')),
      'tests or lessons',
    ],
    ['another browser profile joined', nothing, ({ A }, lab) => openElsewhere(lab, A), 'profile runs D.'],
    [
      'a tab moved to another cluster',
      nothing,
      async ({ C }) => {
        await C.tab.use((controller) => controller.newCluster());
        await C((api) => api.raft.get('x'));
      },
      'another cluster',
    ],
    [
      'the disk was full',
      nothing,
      async ({ B }, lab) => {
        journalOf(lab.browser).isFull = true;
        await expect(B((api) => api.raft.put('y', '1'))).rejects.toThrow('cannot store its history');
        journalOf(lab.browser).isFull = false;
        expect(await B((api) => api.raft.get('y'))).toMatchObject({ value: null });
      },
      'QuotaExceededError',
    ],
  ])('if %s', (_, before, during, reason) =>
    inLab(async (tabs, lab) => {
      const { A } = tabs;
      await before(tabs, lab);
      await A(start);
      await during(tabs, lab);
      await A((api) => api.raft.get('x'));
      await expect(A(finish)).rejects.toThrow(reason);
      await expect(A(finish)).rejects.toThrow('No check is running');
    }),
  );

  /** Leaves 30 writes in flight, after as many that have ended. */
  const loadB: Step = async ({ B }, lab) => {
    const putAll = (api: Tabraft, from: number) =>
      Promise.all(Array.from({ length: 30 }, (_, key) => api.raft.put(`x${from + key}`, '1')));
    void B((api) => putAll(api, 0).then(() => holdB(api).then(() => putAll(api, 30))));
    await lab.time.sleep(500);
  };
  const staleRead = async ({ A, C }: Record<'A' | 'C', At>, key: string): Promise<CheckReport> => {
    await A(start);
    await A((api) => api.faults.preset('isolate', 'C'));
    await A((api) => api.raft.put(key, '1'));
    await C((api) => api.raft.get(key, { consistency: 'local' }));
    await A((api) => api.faults.clear());
    return A(finish);
  };

  it.each<[string, Step]>([
    [
      'a deletion through `cluster` had an unknown outcome',
      ({ B }) => B((api) => holdB(api).then(() => api.cluster.delete({ prefix: 'x' }, SOON).catch(String))),
    ],
    [
      'more writes had an unknown outcome than a tab remembers',
      ({ B }) =>
        B(async (api) => {
          await holdB(api);
          const writes = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11].map((batch) =>
            Array.from({ length: 50 }, (_, key) => set(`x${batch}/${key}`, '1')),
          );
          await Promise.all(writes.map((list) => api.raft.transact(list, SOON)));
        }),
    ],
    [
      'a page was killed under load',
      async (tabs, lab) => {
        await loadB(tabs, lab);
        tabs.B.tab.crash();
        await tabs.B.tab.load();
      },
    ],
  ])('only for a violation under the prefix of earlier writes, if %s', (_, before) =>
    inLab(async (tabs, lab) => {
      const { A } = tabs;
      await before(tabs, lab);
      await A((api) => api.faults.clear());
      await expect(staleRead(tabs, 'x-new')).rejects.toThrow('"x-new" looks wrong, but earlier writes');
      expect(await staleRead(tabs, 'y')).toMatchObject({ verdict: 'not linearizable' });
      await A(start);
      await A((api) => api.raft.put('x-newer', '1'));
      expect(await A(finish)).toMatchObject({ verdict: 'linearizable' });
    }),
  );

  it.each(['goes on', 'reloads'])('not for a similar key, if a page under load %s', (end) =>
    inLab(async (tabs, lab) => {
      await loadB(tabs, lab);
      if (end === 'reloads') await tabs.B.tab.loadAgain();
      await tabs.A(start);
      await tabs.A((api) => api.faults.clear().then(() => api.raft.get('x59')));
      await expect(tabs.A(finish)).rejects.toThrow('An earlier write of "x59" was in flight');
      expect(await staleRead(tabs, 'x-new')).toMatchObject({ verdict: 'not linearizable' });
    }),
  );

  it('if a write may repeat one from before the check', () =>
    inLab(async ({ A }) => {
      const opened = await A((api) => api.raft.openSession());
      const session = { id: opened.outcome === 'ok' ? opened.session : 0, sequence: 1, lowestPending: 1 };
      await A(start);
      await A((api) => api.raft.put('x', '1', { session }));
      await expect(A(finish)).rejects.toThrow('Open a new session');
    }));

  it('not for a write that had ended when its page was killed', () =>
    inLab(async ({ A, B }, lab) => {
      await B((api) => Promise.all([api.raft.put('x', null), api.raft.put('x', null)]));
      await lab.time.sleep(10); // The page counts as idle from a later task than the result's.
      B.tab.crash();
      await B.tab.load();
      await A(start);
      await A((api) => api.raft.get('x'));
      expect(await A(finish)).toMatchObject({ verdict: 'linearizable' });
    }));

  it('only for the keys that an earlier write may change', () =>
    inLab(async ({ A, B }) => {
      await B((api) => api.abd.put('x1', '1'));
      await B(holdB);
      await B((api) => api.raft.transact([assert('x1', null), set('x', '1')], SOON));
      await A(start);
      await A((api) => Promise.all([api.raft.get('x1'), api.abd.get('x'), api.abd.put('x1', '2')]));
      expect(await A(finish)).toMatchObject({ verdict: 'linearizable' });
    }));
});
