import { expect, it } from 'vitest';
import { TraceMonitor, type TraceMonitorOptions } from '../../../../src/harness/engine/trace-monitor.ts';
import { formatEvent, type TraceDetail } from '../../../../src/instruments/trace/events/event.ts';
import { id } from '../../../support/core-cluster.ts';

const LEADS: TraceDetail = { kind: 'role', role: 'leader', term: 2 };
const OTHER: TraceDetail = { kind: 'campaign' };

/** Each page has one event. The tab `a` returns the trace of A. */
function monitorOf(
  traces: Record<string, TraceDetail[]>,
  options: Partial<TraceMonitorOptions> = {},
): TraceMonitor {
  const page: TraceMonitorOptions['page'] = (tab, after) => {
    const name = tab.toUpperCase();
    const trace = traces[name];
    const detail = trace?.[after];
    if (trace === undefined) return Promise.resolve(null);
    if (detail === undefined) return Promise.resolve({ lines: '', next: null, newest: trace.length });
    const seq = after + 1;
    const lines = formatEvent({
      ...detail,
      seq,
      node: id(name),
      name,
      time: seq,
      clock: { [id(name)]: seq },
    });
    return Promise.resolve({ lines, next: seq, newest: trace.length });
  };
  return new TraceMonitor({ from: 'start', page, ...options });
}

it('a property violation is reported only once', async () => {
  const monitor = monitorOf({ A: [LEADS], B: [OTHER, LEADS], C: [OTHER, OTHER, LEADS] });
  await monitor.read(['A']);
  expect(monitor.takeViolations()).toEqual([]);
  await monitor.read(['C', 'B']);
  expect(monitor.takeViolations()).toEqual([
    { property: 'election safety', section: '§5.2', detail: 'B and A are both leaders in term 2' },
  ]);
  await monitor.read(['A', 'B']);
  expect(monitor.hasViolations).toBe(false);
});

it('a failed assertion counts as a violation, but a node that stops for another reason does not', async () => {
  const monitor = monitorOf({
    A: [{ kind: 'stop', reason: 'The disk is full.' }],
    B: [{ kind: 'stop', reason: 'Broken invariant: x' }],
  });
  await monitor.read(['A', 'B']);
  expect(monitor.takeViolations()).toEqual([
    { property: 'an assertion', section: null, detail: 'B stopped. Broken invariant: x' },
  ]);
});

it.each([
  ['start', 2],
  ['now', 1],
] as const)(
  'from %s, the monitor checks %i events, and names the unavailable member',
  async (from, count) => {
    const A = [OTHER];
    const monitor = monitorOf({ A }, { from });
    expect(await monitor.read(['A', 'B'])).toEqual(['B']);
    A.push(OTHER);
    await monitor.read(['A']);
    expect(await monitor.read(['A'])).toEqual([]);
    expect(monitor.eventCount).toBe(count);
  },
);

it('an event is checked once, although two tabs return it', async () => {
  const monitor = monitorOf({ A: [OTHER, OTHER] });
  await monitor.read(['a', 'A']);
  expect(monitor.eventCount).toBe(2);
});

it('concurrent trace reads run one at a time, and finish even if the node keeps recording', async () => {
  const A = [OTHER, OTHER];
  const monitor = monitorOf(
    { A },
    { onLines: (member) => member === 'A' && A.length < 100 && A.push(OTHER) },
  );
  const seen: number[] = [];
  const unsubscribe = monitor.subscribe(({ seq }) => seen.push(seq));
  await Promise.all([monitor.read(['A']), monitor.read(['A'])]);
  unsubscribe();
  await monitor.read(['A']);
  expect(seen).toEqual([1, 2, 3, 4]);
  expect(A).toHaveLength(8);
});

it('an aborted read checks what it has, and the next read continues there', async () => {
  const reading = new AbortController();
  const monitor = monitorOf({ A: [OTHER, OTHER, OTHER] }, { onLines: () => reading.abort() });
  expect([await monitor.read(['A'], reading.signal), monitor.eventCount]).toEqual([['A'], 1]);
  expect([await monitor.read(['A']), monitor.eventCount]).toEqual([[], 3]);
});

it('a read can be aborted while its own page, or an earlier read, does not come', async () => {
  let pages = 0;
  const monitor = monitorOf({}, { page: () => new Promise(() => (pages += 1)) });
  const first = new AbortController();
  const second = new AbortController();
  const stuck = monitor.read(['A'], first.signal);
  const queued = monitor.read(['A'], second.signal);
  await new Promise(setImmediate);
  second.abort();
  expect(await queued).toEqual(['A']);
  expect(await monitor.read(['A'], second.signal)).toEqual(['A']);
  void monitor.read(['A']);
  await new Promise(setImmediate);
  expect(pages).toBe(1);
  first.abort();
  expect(await stuck).toEqual(['A']);
});
