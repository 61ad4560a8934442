import { describe, expect, it } from 'vitest';
import type { TraceEvent } from '../../../../../src/trace/event.ts';
import { FLIGHT_MS, flightsAt } from '../../../../../src/lab/diagram/stage/flights.ts';
import type { FaultRule, MemberStatus } from '../../../../../src/lab/api.ts';
import { drawnLinks } from '../../../../../src/lab/diagram/ring/links.ts';
import { placesOf } from '../../../../../src/lab/diagram/ring/places.ts';
import { A, B, eventOf } from '../../../../support/trace-events.ts';

const WALL = 1_000_000;

const received = (seq: number, time: number, message = 'appendRequest', tookMs = 0): TraceEvent => ({
  ...eventOf({ kind: 'receive', from: B, message, facts: {}, sent: 1, sentAt: time - tookMs }, seq),
  time,
});
const faulted = (seq: number, time: number, act: string): TraceEvent => ({
  ...eventOf({ kind: 'proxy', act, to: B, message: 'heartbeat', sent: 1 }, seq),
  time,
});

describe('messages on the ring', () => {
  it('take at least as long as one can follow, and are gone', () => {
    const events = [received(1, WALL)];
    expect(flightsAt(events, WALL - 1, 1).flights).toEqual([]);
    expect(flightsAt(events, WALL + FLIGHT_MS / 2, 1).flights).toEqual([
      { from: B, to: A, type: 'appendRequest', sent: 1, end: 'arrives', progress: 0.5 },
    ]);
    expect(flightsAt(events, WALL + FLIGHT_MS, 1).flights).toEqual([]);
  });

  it('take as long as they took, where the view is slow enough', () => {
    const events = [received(1, WALL, 'appendRequest', 40)];
    expect(flightsAt(events, WALL - 30, 50).flights).toMatchObject([{ progress: 0.25 }]);
    expect(flightsAt(events, WALL, 50).flights).toEqual([]);
  });

  it('are told from those that the proxy drops or holds; pings are not shown', () => {
    const events = [faulted(1, WALL, 'dropped'), faulted(2, WALL, 'held'), faulted(3, WALL, 'delayed')];
    const { flights } = flightsAt([...events, received(4, WALL, 'ping')], WALL, 1);
    expect(flights.map(({ from, to, end }) => [from, to, end])).toEqual([
      [A, B, 'dropped'],
      [A, B, 'held'],
    ]);
  });

  it('are no more than can be seen; the others are counted', () => {
    const events = Array.from({ length: 200 }, (_, at) => received(at + 1, WALL));
    const { flights, skipped } = flightsAt(events, WALL, 1);
    expect([flights.length, skipped]).toEqual([48, 152]);
  });
});

/** So many voters and learners, and where they stand. */
function placed(voters: number, learners: number): [number, number, boolean][] {
  const kinds = Array.from({ length: voters + learners }, (_, at) => (at < voters ? 'voter' : 'learner'));
  return placesOf(kinds.map((kind) => ({ kind }))).map(({ x, y, isSmall }) => [
    Math.round(x),
    Math.round(y),
    isSmall,
  ]);
}

it('members stand in a circle, the first on top, and one alone in the middle', () => {
  expect(placed(1, 0)).toEqual([[50, 50, false]]);
  expect(placed(3, 1)).toEqual([
    [50, 8, false],
    [92, 50, false],
    [50, 92, false],
    [8, 50, false],
  ]);
});

it('the learners of a large cluster are small, and stand around the voters', () => {
  const [first, , , learner] = placed(3, 7);
  expect([first, learner]).toEqual([
    [50, 23, false],
    [50, 3, true],
  ]);
  expect(placed(3, 6).some(([, , isSmall]) => isSmall)).toBe(false);
});

it('links of the learners of a larger cluster are drawn to the leader, and to voters if a rule disturbs them', () => {
  const names = ['A', 'B', 'C', 'D', 'E', 'F', 'G'];
  const members = names.map((name, at) => ({
    id: name,
    name,
    kind: at < 3 ? ('voter' as const) : ('learner' as const),
    reachable: true,
  })) as unknown as MemberStatus[];
  const states = names.map((name) => ({ name, state: 'running' as const }));
  const drawn = (rules: FaultRule[]): string[] =>
    drawnLinks({ at: 0, members, rules, states, nodes: [], leader: 'B' }, placesOf(members)).map(
      ({ ends, state }) => `${ends.join('')} ${state}`,
    );
  const open = ['AB', 'AC', 'BC', 'BD', 'BE', 'BF', 'BG'].map((ends) => `${ends} open`);
  expect(drawn([])).toEqual(open);
  const cut = drawn([{ id: 'x', kind: 'drop', from: 'A', to: 'D' }]);
  expect(cut.filter((link) => !open.includes(link))).toEqual(['AD cut']);
});
