import { describe, expect, it } from 'vitest';
import { createRandom, nextFraction } from '../../../../../src/core/common/random.ts';
import { NodeTimes } from '../../../../../src/lab/real/tabs/node-times.ts';
import type { TraceEvent } from '../../../../../src/instruments/trace/events/event.ts';
import { id } from '../../../../support/core-cluster.ts';
import { ownTime, sleepyTrace, START_MS, type SleepyNode } from '../../../../support/sleepy-trace.ts';

const HOUR_MS = 3_600_000;
const PERIOD_MS = 150;

interface Watching {
  /** How far the page's clock is ahead of the true time, which may change. */
  readonly aheadAt?: (now: number) => number;
  /** The page sleeps as well. */
  readonly sleeps?: SleepyNode['sleeps'];
}

interface Shown {
  readonly event: TraceEvent;
  /** How much later than in truth the page shows it. */
  readonly errorMs: number;
  /** In milliseconds since the start. */
  readonly truly: number;
}

/** A page that asks the nodes in turn, as the lab does, and what it shows. */
function watch(nodes: readonly SleepyNode[], lengthMs: number, watching: Watching = {}): Shown[] {
  const { aheadAt = () => 0, sleeps = [] } = watching;
  const { events, truth } = sleepyTrace(nodes, lengthMs);
  const trulyOf = (event: TraceEvent): number => (truth.get(event) ?? 0) - START_MS;
  const pageTime = (now: number): number => Math.floor(START_MS + now + aheadAt(now));
  const random = createRandom(1);
  const times = new NodeTimes();
  const shown: Shown[] = [];
  const left = new Map(nodes.map(({ name }) => [name, events.filter((event) => event.name === name)]));
  const isAsleep = (all: SleepyNode['sleeps'] = [], now: number): boolean =>
    all.some(({ at, ms }) => now >= at && now < at + ms);
  for (let now = 0; now < lengthMs; now += PERIOD_MS) {
    if (isAsleep(sleeps, now)) continue;
    for (const node of nodes) {
      const respondsAt = now + nextFraction(random) * 3;
      const heardAt = respondsAt + nextFraction(random) * 3;
      if (isAsleep(node.sleeps, respondsAt)) continue;
      const all = left.get(node.name) ?? [];
      const own = all.splice(0, all.findLastIndex((event) => trulyOf(event) <= respondsAt) + 1);
      const response = {
        askedAt: pageTime(now),
        heardAt: pageTime(heardAt),
        now: ownTime(node, respondsAt),
      };
      for (const [at, event] of times.take(id(node.name), own, response).entries()) {
        const truly = trulyOf(own[at] ?? event);
        shown.push({ event, truly, errorMs: event.time - START_MS - truly - aheadAt(truly) });
      }
    }
  }
  return shown;
}

const worst = (shown: readonly Shown[]): number => Math.max(...shown.map(({ errorMs }) => Math.abs(errorMs)));

/** Without the events of the moment in which a clock jumped. */
const outside = (shown: readonly Shown[], from: number, to: number): Shown[] =>
  shown.filter(({ truly }) => truly < from || truly > to);

describe('node timestamps in a page', () => {
  it('are correct immediately if a device’s or the page’s clock is seconds, hours or a year ahead', () => {
    for (const aheadMs of [1000, -1000, 5 * HOUR_MS, 9000 * HOUR_MS]) {
      expect(worst(watch([{ name: 'A' }, { name: 'B', aheadMs }], 2000))).toBeLessThan(5);
      expect(worst(watch([{ name: 'A' }, { name: 'B' }], 2000, { aheadAt: () => aheadMs }))).toBeLessThan(5);
    }
  });

  it('are correct again by the second response after all tabs on a machine have slept', () => {
    const sleeps = [{ at: 5000, ms: HOUR_MS }];
    const nodes = ['A', 'B', 'C'].map((name) => ({ name, sleeps }));
    const woke = 5000 + HOUR_MS;
    const shown = watch(nodes, woke + 3000, { sleeps });
    expect(worst(outside(shown, 4800, woke + 2 * PERIOD_MS))).toBeLessThan(5);
    const noticed = watch(
      nodes.map((node) => ({ ...node, notices: true })),
      woke + 3000,
      { sleeps },
    );
    expect(worst(outside(noticed, 4800, woke - 1))).toBeLessThan(5);
  });

  it('are correct after one of several devices has slept', () => {
    const nodes = [{ name: 'A' }, { name: 'B', sleeps: [{ at: 3000, ms: 20_000 }] }, { name: 'C' }];
    expect(worst(outside(watch(nodes, 26_000), 2800, 23_000 + 2 * PERIOD_MS))).toBeLessThan(5);
  });

  it('follow the page when its clock is set forward', () => {
    const aheadAt = (now: number): number => (now < 3000 ? 0 : HOUR_MS);
    const shown = watch([{ name: 'A' }, { name: 'B' }], 6000, { aheadAt });
    expect(worst(outside(shown, 2800, 3000 + 2 * PERIOD_MS))).toBeLessThan(5);
  });

  it('never show a message arriving before it was sent', () => {
    const nodes = [
      { name: 'A', aheadMs: 40 },
      { name: 'B', sleeps: [{ at: 3000, ms: 9000 }] },
      { name: 'C' },
    ];
    const messages = watch(nodes, 15_000).flatMap(({ event }) => (event.kind === 'receive' ? [event] : []));
    expect(messages.length).toBeGreaterThan(100);
    expect(messages.filter(({ time, sentAt }) => sentAt === null || sentAt > time)).toEqual([]);
  });
});
