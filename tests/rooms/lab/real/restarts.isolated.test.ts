import { beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import type { TraceEvent } from '../../../../src/instruments/trace/events/event.ts';
import { parseTrace } from '../../../../src/instruments/trace/events/lines.ts';
import { LabHandle } from '../../../../src/lab/real/tabs/lab-handle.ts';
import { installGlobals } from '../../../sim/page/globals.ts';
import { quietConfig, type LabTab } from '../../../sim/page/lab-tab.ts';
import { Lab } from '../../../sim/page/lab.ts';

let runs = 0;
vi.mock('../../../../src/instruments/trace/log/run-counter.ts', () => ({
  countRun: () => Promise.resolve((runs += 1)),
}));

beforeAll(() => {
  for (const level of ['info', 'warn'] as const) vi.spyOn(console, level).mockImplementation(() => undefined);
  return installGlobals();
});

/** Crashes the first leader from its own tab, and runs `body` once the others have elected another. */
function afterCrash(body: (tab: LabTab, lab: Lab) => Promise<void>): Promise<void> {
  const quiet = quietConfig();
  const config = { ...quiet, trace: { ...quiet.trace, enabled: true } };
  return Lab.run(1, async (lab) => {
    const tab = await lab.open(config);
    while (lab.tabs.length < 3) await lab.open(config);
    await lab.time.sleep(3000);
    await tab.use(({ api }) => api.node.crash());
    await lab.time.sleep(10_000);
    await body(tab, lab);
  });
}

function leadersIn(events: readonly TraceEvent[]): (string | null)[] {
  return events.flatMap((event) => (event.kind === 'role' && event.role === 'leader' ? [event.name] : []));
}

it('a crashed tab exports the election, and reports that its own trace was only in memory', () =>
  afterCrash(async (tab, lab) => {
    const { events } = parseTrace(await tab.use(({ api }) => api.trace.export('jsonl', 'cluster')));
    expect(leadersIn(events)).toEqual([expect.stringMatching(/B|C/)]);
    await lab.time.sleep(1000);
    expect(JSON.stringify(tab.controller.view.notices)).toContain('A’s trace is missing from the export');
  }));

it('a tab keeps its timeline across restarts of its node, with each event once', () =>
  afterCrash(async (tab, lab) => {
    const before = tab.controller.view.live;
    expect(leadersIn(before.events).at(-1)).toMatch(/B|C/);
    for (let restarts = 0; restarts < 2; restarts += 1) {
      await tab.use(({ api }) => api.node.restart());
      await lab.time.sleep(3000);
    }
    const { events, gaps } = tab.controller.view.live;
    expect(events).toEqual(expect.arrayContaining([...before.events]));
    expect(new Set(events.map(({ node, seq }) => `${node} ${seq}`)).size).toBe(events.length);
    expect(events.filter(({ name, kind }) => kind === 'start' && name === 'A').length).toBeGreaterThanOrEqual(
      2,
    );
    expect(gaps).toEqual(before.gaps);
  }));

it.each([
  ['once they know a leader', 3, true],
  ['even without a quorum', 1, false],
])('reloaded tabs read the stored traces %s', (_, count, hasLeader) =>
  afterCrash(async (_tab, lab) => {
    const atReads = new Set<boolean>();
    const reloaded = lab.tabs.slice(0, count);
    for (const tab of lab.tabs) tab.leave();
    const spy = vi.spyOn(LabHandle.prototype, 'evidence').mockImplementation(function (this: LabHandle) {
      atReads.add(typeof this.status?.leader === 'string');
      return Promise.resolve(null);
    });
    onTestFinished(() => spy.mockRestore());
    await Promise.all(reloaded.map((tab) => tab.load()));
    await lab.time.sleep(8000);
    expect([...atReads]).toEqual([hasLeader]);
  }),
);

it('a new cluster shows neither the calls nor the notices of the old one', () =>
  afterCrash(async ({ controller }, lab) => {
    const said = (): string => JSON.stringify([controller.view.notices, controller.view.live.calls]);
    const call = { at: 'A', algorithm: 'raft', kind: 'write', key: 'old', value: '1' } as const;
    lab.tabs[0]?.use(() => controller.follow(call)({ outcome: 'ok' }));
    await lab.time.sleep(1000);
    expect(said()).toMatch(/A crashed.*"old"/);
    await lab.tabs[0]?.use(() => controller.newCluster());
    await lab.time.sleep(3000);
    expect(controller.view.phase).toBe('alone');
    expect(said()).not.toMatch(/crashed|restarted|"old"/);
  }));
