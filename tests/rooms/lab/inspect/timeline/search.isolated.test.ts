import { beforeAll, expect, it, vi } from 'vitest';
import { Names } from '../../../../../src/instruments/trace/events/describe.ts';
import { labelsOf } from '../../../../../src/lab/common/entry-label.ts';
import { timeLabel } from '../../../../../src/lab/common/time-labels.ts';
import { MAIN_GROUPS, rowsOf, withNotices } from '../../../../../src/lab/inspect/timeline/rows.ts';
import { markOf, matcherOf, wordsOf } from '../../../../../src/lab/inspect/timeline/marks.ts';
import type { PageView } from '../../../../../src/lab/model/view.ts';
import { installGlobals } from '../../../../sim/page/globals.ts';
import { quietConfig } from '../../../../sim/page/lab-tab.ts';
import { Lab } from '../../../../sim/page/lab.ts';

vi.mock('../../../../../src/instruments/trace/log/run-counter.ts', () => ({
  countRun: () => Promise.resolve(1),
}));

beforeAll(() => {
  for (const level of ['info', 'warn'] as const) vi.spyOn(console, level).mockImplementation(() => undefined);
  return installGlobals();
});

function search({ live, notices }: PageView, query: string): string[] {
  const names = new Names();
  for (const event of live.events) names.add(event);
  const labelOf = labelsOf(live.entries);
  const matches = matcherOf(query, names.of, labelOf);
  const filter = { groups: new Set(MAIN_GROUPS), leftOut: new Set<string>(), matches };
  return rowsOf(withNotices(live.events, notices), filter).map((row) => wordsOf(row, names.of, labelOf));
}

const flagsIn = ({ live }: PageView) => live.events.filter((event) => markOf(event)?.glyph === '⚑');

it('a follower flags nothing in a healthy start, and then finds a value, a crash and its election', () =>
  Lab.run(1, async (lab) => {
    const quiet = quietConfig();
    const config = { ...quiet, trace: { ...quiet.trace, enabled: true } };
    await lab.open(config);
    await lab.open(config);
    const tab = await lab.open(config);
    await lab.time.sleep(3000);
    await tab.use(({ api }) => api.raft.put('color', 'Turquoise'));
    await tab.use(({ api }) => api.raft.cas('color', 'red', 'blue'));
    await lab.time.sleep(1000);
    expect(search(tab.controller.view, 'starts:')).toHaveLength(3);
    expect(flagsIn(tab.controller.view)).toEqual([]);
    expect(search(tab.controller.view, 'crash')).toEqual([]);

    await tab.use(({ api }) => api.node.crash('A'));
    await lab.time.sleep(10_000);
    await tab.use(({ api }) => api.faults.preset('slow'));
    await lab.time.sleep(2000);
    const { view } = tab.controller;
    const appended = expect.stringMatching(/^appends entry \d+, term \d+: color=Turquoise$/) as string;
    expect(search(view, '=turquoise')).toEqual([appended, appended, appended]);
    expect(search(view, 'blue').at(-1)).toMatch(/: color=blue \(changed nothing\)$/);
    expect(search(view, 'Crash')).toEqual(['A crashed.']);
    const leads = `leads in term ${view.status.term}`;
    expect(search(view, 'election')).toEqual(
      expect.arrayContaining([`campaigns in term ${view.status.term}`, leads]),
    );
    expect(search(view, 'elected').at(-1)).toBe(leads);
    const crash = view.notices.find(({ text }) => text === 'A crashed.');
    expect(search(view, `${timeLabel(crash?.time ?? 0, 1000)} fault`)).toContain('A crashed.');
    expect(search(view, 'turquoise election')).toEqual([]);
    expect(flagsIn(view).map(({ kind }) => kind)).toContain('faults');
  }));
