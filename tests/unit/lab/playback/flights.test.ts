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

describe('messages in the diagram', () => {
  it('stay visible for a minimum duration, and then disappear', () => {
    const events = [received(1, WALL)];
    expect(flightsAt(events, WALL - 1, 1).flights).toEqual([]);
    expect(flightsAt(events, WALL + FLIGHT_MS / 2, 1).flights).toEqual([
      { from: B, to: A, type: 'appendRequest', sent: 1, end: 'arrives', progress: 0.5, facts: {} },
    ]);
    expect(flightsAt(events, WALL + FLIGHT_MS, 1).flights).toEqual([]);
  });

  it('use their real duration if playback is slow enough', () => {
    const events = [received(1, WALL, 'appendRequest', 40)];
    expect(flightsAt(events, WALL - 30, 50).flights).toMatchObject([{ progress: 0.25 }]);
    expect(flightsAt(events, WALL, 50).flights).toEqual([]);
  });

  it('are marked if the proxy drops or holds them, and exclude pings', () => {
    const events = [faulted(1, WALL, 'dropped'), faulted(2, WALL, 'held'), faulted(3, WALL, 'delayed')];
    const { flights } = flightsAt([...events, received(4, WALL, 'ping')], WALL, 1);
    expect(flights.map(({ from, to, end }) => [from, to, end])).toEqual([
      [A, B, 'dropped'],
      [A, B, 'held'],
    ]);
  });

  it('are limited in number, and the skipped ones are counted', () => {
    const events = Array.from({ length: 200 }, (_, at) => received(at + 1, WALL));
    const { flights, skipped } = flightsAt(events, WALL, 1);
    expect([flights.length, skipped]).toEqual([48, 152]);
  });
});

it('filtered-out messages do not count towards the display limit', () => {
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
