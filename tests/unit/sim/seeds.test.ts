import { expect, it } from 'vitest';
import { SEED_RANGES } from '../../../tools/coverage/seed-ranges.ts';
import { drawSeries } from '../../sim/workload/fault-series.ts';
import { ACTION_TRANSITIONS, TAB_TRANSITIONS } from '../../../src/sim/common/fault-kinds.ts';
import { drawTabSchedule, hasSeries } from '../../sim/workload/schedule.ts';
import { profileOf } from '../../../src/sim/common/seed-profiles.ts';
import { TabNetwork } from '../../../src/rooms/simulated-browser/network.ts';
import { drawNetwork } from '../../sim/scenarios/tabs/scenario-runner.ts';

const sweptSeedsOf = (wanted: string): number[] =>
  SEED_RANGES.filter(({ algorithm }) => algorithm === wanted).flatMap(({ from, seeds }) =>
    Array.from({ length: seeds }, (_, at) => from + at),
  );

it('at least half of the node sweep’s seeds use an app’s profile, and the rest use the lab’s', () => {
  const seeds = sweptSeedsOf('both');
  const ofApps = seeds.filter((seed) => profileOf(seed, 'raft', 'shipped') === 'room');
  expect(ofApps.length).toBeGreaterThanOrEqual(seeds.length / 2);
  expect(ofApps.length).toBeLessThan(seeds.length);
});

it.each(['tabs', 'guests'] as const)(
  'the sweep for %s ends some seeds with repeated failovers or outages, with time to recover',
  (algorithm) => {
    const kinds = sweptSeedsOf(algorithm)
      .filter(hasSeries)
      .map((seed) => {
        const faults = drawTabSchedule(seed, algorithm);
        const rounds = faults.slice(-3);
        for (const { atMs, kind } of rounds) {
          const earlier = faults.filter((each) => each.atMs < atMs && each.forMs < 10_000);
          expect(Math.max(...earlier.map((each) => each.atMs + each.forMs))).toBeLessThanOrEqual(atMs - 3000);
          expect(kind).toBe(rounds[0]?.kind);
        }
        return rounds[0]?.kind;
      });
    expect(kinds).toEqual(expect.arrayContaining(['leader-closes', 'all-offline']));
  },
);

it('about a third of seeds have a fault series, and only seeds with guests have guest faults', () => {
  const seeds = Array.from({ length: 1000 }, (_, seed) => seed);
  expect(seeds.filter(hasSeries).length).toBeGreaterThan(320);
  const kindsOf = (algorithm: 'tabs' | 'guests') =>
    seeds.flatMap((seed) => drawTabSchedule(seed, algorithm)).map(({ kind }) => kind);
  expect([kindsOf('tabs').includes('guest-cut'), kindsOf('guests').includes('guest-cut')]).toEqual([
    false,
    true,
  ]);
});

it('most fault series keep one tab away until the last round ends, starting mid-call if possible', () => {
  const seeds = Array.from({ length: 40 }, (_, seed) => seed);
  const absences = seeds.flatMap((seed) => {
    const [first = expect.unreachable(), ...rest] = drawSeries(seed, 1000, ACTION_TRANSITIONS);
    if (first.aim === undefined) return [];
    const last = rest.at(-1) ?? first;
    expect([first.aim, first.atMs + first.forMs]).toEqual(['action-call', last.atMs + last.forMs]);
    expect(drawSeries(seed, 1000, TAB_TRANSITIONS)[0]).toEqual({
      ...first,
      aim: undefined,
      strength: expect.any(Number) as number,
    });
    // With this strength, an aimed fault strikes between half a delay of the network and one and a half after the call.
    expect(Math.abs(6 * first.strength ** 4 - 1)).toBeLessThan(0.5);
    expect(last.forMs).toBeLessThanOrEqual(6000);
    return first;
  });
  expect(absences.length).toBeGreaterThan(seeds.length / 2);
  expect(absences.length).toBeLessThan(seeds.length);
});

it('in a third of the seeds, each of a tab’s links has its own fixed speed in both directions', () => {
  const uneven = sweptSeedsOf('tabs')
    .map((seed) => drawNetwork(seed, 3, false))
    .filter(({ hasUnevenLinks }) => hasUnevenLinks);
  expect(uneven.length).toBeGreaterThan(sweptSeedsOf('tabs').length / 4);
  for (const options of uneven) {
    const network = new TabNetwork(options);
    const { paths } = network.links;
    const [min, max] = options.networkMs;
    const own = network.openTab().browser;
    const links = Array.from({ length: 20 }, () => network.openTab().browser).map((other) =>
      [1, 2, 3, 4].flatMap(() => [paths.arrivalBetween(own, other), paths.arrivalBetween(other, own)]),
    );
    links.push([1, 2, 3, 4].map(() => paths.arrivalAtServer(own)));
    const stalled = Object.assign(network.openTab().browser, { stalledUntil: 5000 });
    expect(paths.arrivalAtServer(stalled)).toBeGreaterThan(5000);
    const spreadOf = (delays: number[]): number => Math.max(...delays) - Math.min(...delays);
    for (const delays of links) expect(spreadOf(delays)).toBeLessThanOrEqual((max - min) / 10);
    expect(spreadOf(links.flat())).toBeGreaterThan(50);
    expect(links.flat().filter((delayMs) => delayMs < min || delayMs > max)).toEqual([]);
  }
});
