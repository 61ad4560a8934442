import { describe, expect, it } from 'vitest';
import type { TraceEvent } from '../../../../src/instruments/trace/events/event.ts';
import { FLIGHT_MS, flightsAt, flightsOf } from '../../../../src/lab/playback/flights.ts';
import { A, B, eventOf } from '../../../support/trace-events.ts';

const WALL = 1_000_000;

const received = (seq: number, time: number, message = 'appendRequest', tookMs = 0): TraceEvent => ({
  ...eventOf({ kind: 'receive', from: B, message, facts: {}, sent: 1, sentAt: time - tookMs }, seq),
  time,
});
const faulted = (seq: number, time: number, act: string): TraceEvent => ({
  ...eventOf({ kind: 'proxy', act, to: B, message: 'heartbeat', sent: 1 }, seq),
  time,
});

describe('messages on the stage', () => {
  it('take at least as long as one can follow, and are gone', () => {
    const events = [received(1, WALL)];
    expect(flightsAt(events, WALL - 1, 1).flights).toEqual([]);
    expect(flightsAt(events, WALL + FLIGHT_MS / 2, 1).flights).toEqual([
      { from: B, to: A, type: 'appendRequest', sent: 1, end: 'arrives', progress: 0.5, facts: {} },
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

it('messages that are not wanted leave their room to the others', () => {
  const heartbeats = Array.from({ length: 60 }, (_, at) => received(at + 1, WALL, 'heartbeat'));
  const events = [...heartbeats, received(61, WALL, 'voteRequest')];
  const { flights, skipped } = flightsAt(events, WALL, 1, ({ type }) => type !== 'heartbeat');
  expect([flights.map(({ type }) => type), skipped]).toEqual([['voteRequest'], 0]);
});

it('a simulated message is drawn from when it leaves until it arrives', () => {
  const transit = { from: 'A', to: 'B', type: 'heartbeat', end: 'arrives', sent: 1 } as const;
  const transits = [0, 50, 101, -1].map((leftAt) => ({ ...transit, leftAt, endsAt: leftAt + 100 }));
  expect(flightsOf(transits, 100).map(({ progress }) => progress)).toEqual([0.9, 0.5]);
});
