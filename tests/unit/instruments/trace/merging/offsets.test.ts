import { describe, expect, it } from 'vitest';
import { CommonTime, type EventTimes } from '../../../../../src/instruments/trace/merging/common-time.ts';
import type { TraceEvent } from '../../../../../src/instruments/trace/events/event.ts';
import { mergeByCausality } from '../../../../../src/instruments/trace/merging/merge.ts';
import { ClockOffsets } from '../../../../../src/instruments/trace/merging/offsets.ts';
import { byNode } from '../../../../support/random-trace.ts';
import { sleepyTrace, START_MS, type SleepyNode } from '../../../../support/sleepy-trace.ts';

const HOUR_MS = 3_600_000;
const YEAR_MS = 365 * 24 * HOUR_MS;

/** The merged events with their common times, as `npm run monitor` has them. */
function mergedTimes(events: readonly TraceEvent[]): Map<TraceEvent, EventTimes> {
  const nodes = byNode(events);
  const offsets = new ClockOffsets();
  for (const own of nodes.values()) for (const event of own) offsets.add(event);
  const common = new CommonTime(offsets.estimate());
  const streams = new Map([...nodes].map(([node, own]) => [node, own.values()]));
  const onContradiction = (): never => {
    throw new Error('the vector clocks are sound');
  };
  const order = mergeByCausality(streams, { timeOf: (event) => common.of(event), onContradiction });
  return new Map([...order].map((event) => [event, common.place(event)]));
}

/** How far the merged times are from the truth, at worst, but for the first `exceptMs` after each sleep. */
function worstError(nodes: readonly SleepyNode[], lengthMs: number, exceptMs = 0, seed = 1): number {
  const { events, truth } = sleepyTrace(nodes, lengthMs, seed);
  const times = mergedTimes(events);
  const wakings = nodes.flatMap(({ sleeps = [] }) => sleeps.map(({ at, ms }) => START_MS + at + ms));
  let worst = 0;
  for (const [event, { time }] of times) {
    const truly = truth.get(event) ?? 0;
    if (wakings.some((waking) => truly >= waking && truly < waking + exceptMs)) continue;
    worst = Math.max(worst, Math.abs(time - truly));
  }
  expectCausal(events, times);
  return worst;
}

/** No message arrives before it was sent, and no clock runs backwards. */
function expectCausal(events: readonly TraceEvent[], times: ReadonlyMap<TraceEvent, EventTimes>): void {
  const sent = new Map<string, number>();
  const newest = new Map<string, number>();
  for (const event of events) {
    const { time, sentAt } = times.get(event) ?? { time: Number.NaN, sentAt: null };
    expect(time).toBeGreaterThanOrEqual(newest.get(event.node) ?? 0);
    newest.set(event.node, time);
    if (event.kind === 'send') sent.set(`${event.node}/${event.seq}`, time);
    if (event.kind !== 'receive') continue;
    expect(time).toBeGreaterThanOrEqual(sent.get(`${event.from}/${event.sent ?? 0}`) ?? 0);
    expect(time).toBeGreaterThanOrEqual(sentAt ?? 0);
  }
}

describe('the common timeline of merged traces', () => {
  it('is correct when device clocks differ by seconds, hours or a year', () => {
    for (const aheadMs of [5000, -5000, HOUR_MS, YEAR_MS])
      expect(worstError([{ name: 'A' }, { name: 'B' }, { name: 'C', aheadMs }], 5000)).toBeLessThan(5);
  });

  it('is right when one device sleeps', () => {
    const sleeps = [{ at: 5000, ms: HOUR_MS / 60 }];
    expect(worstError([{ name: 'A' }, { name: 'B', sleeps }, { name: 'C' }], 75_000, 200)).toBeLessThan(10);
    expect(worstError([{ name: 'A', sleeps }, { name: 'B' }], 75_000, 200)).toBeLessThan(10);
  });

  it('is correct when a device with two tabs sleeps and another device stays awake', () => {
    const sleeps = [{ at: 5000, ms: HOUR_MS / 60 }];
    for (const seed of [1, 2, 3, 4, 5, 6, 7, 8])
      expect(
        worstError([{ name: 'A', sleeps }, { name: 'B', sleeps }, { name: 'C' }], 67_000, 200, seed),
      ).toBeLessThan(10);
  });

  it('is right when devices sleep one after the other, some of them often', () => {
    const naps = Array.from({ length: 8 }, (_, at) => ({ at: 4000 + 10_000 * at, ms: 7000 }));
    const nodes = [
      { name: 'A', sleeps: [{ at: 30_000, ms: 20_000 }] },
      { name: 'B', sleeps: naps, aheadMs: 3000 },
      { name: 'C' },
    ];
    expect(worstError(nodes, 90_000, 200)).toBeLessThan(10);
  });

  it('includes an hour in which all tabs slept, if their nodes detected the sleep', () => {
    const nodes = ['A', 'B', 'C'].map((name) => {
      return { name, sleeps: [{ at: 5000, ms: HOUR_MS }], notices: true };
    });
    expect(worstError(nodes, HOUR_MS + 10_000)).toBeLessThan(10);
  });

  it('trusts other nodes’ messages over a node’s own report that it slept', () => {
    const { events, truth } = sleepyTrace([{ name: 'A' }, { name: 'B' }, { name: 'C' }], 10_000);
    // The clock of its device was set forward.
    const at = events.findIndex((event) => event.name === 'B' && event.time > START_MS + 5000);
    const claims = events.map((event, place): TraceEvent => {
      const { seq, node, name, time, clock } = event;
      return place === at ? { seq, node, name, time, clock, kind: 'gap', ms: HOUR_MS } : event;
    });
    const times = [...mergedTimes(claims).values()].map(({ time }) => time);
    expect(Math.max(...times)).toBeLessThan(Math.max(...truth.values()) + 10);
  });

  it('follows clocks that drift', () => {
    const nodes = [{ name: 'A' }, { name: 'B', drift: 0.0005 }, { name: 'C', drift: -0.0005 }];
    const { events } = sleepyTrace(nodes, 60_000);
    const times = mergedTimes(events);
    expectCausal(events, times);
    const delays = [...times.values()].flatMap(({ time, sentAt }) =>
      sentAt === null ? [] : [time - sentAt],
    );
    expect(Math.max(...delays)).toBeLessThan(25);
  });

  it('leaves a trace unchanged if its clocks agree', () => {
    const { events } = sleepyTrace([{ name: 'A' }, { name: 'B' }], 2000);
    for (const [event, { time }] of mergedTimes(events)) expect(time).toBe(event.time);
  });
});
