import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { timeLabel } from '../../../../../src/lab/common/time-labels.ts';
import type { TraceDetail, TraceEvent } from '../../../../../src/instruments/trace/events/event.ts';
import { firstAt } from '../../../../../src/shared/base/first-at.ts';
import {
  groupOf,
  GROUPS,
  LANDMARKS,
  MAIN_GROUPS,
  relationTo,
} from '../../../../../src/lab/inspect/timeline/rows.ts';
import { timelineModel, summaryOf } from '../../../../../src/lab/inspect/timeline/model.ts';
import { summary } from '../../../../../src/lab/texts/timeline.ts';
import { LANE_HEIGHT, Layout, stopBefore } from '../../../../../src/lab/inspect/timeline/paint.ts';
import { centred, pan, spanOf, ticks, zoom } from '../../../../../src/lab/inspect/timeline/scale.ts';
import { EVENT_KINDS } from '../../../../../src/instruments/trace/events/event.ts';
import { A, B, eventOf } from '../../../../support/trace-events.ts';

const at = (
  time: number,
  detail: Partial<TraceDetail> & { kind: string },
  seq: number,
  node = A,
): TraceEvent => ({
  ...eventOf(detail, seq),
  node,
  name: node === A ? 'A' : 'B',
  time,
});

describe('the time scale', () => {
  const whole = { from: 1000, to: 2000 };

  it('zooms around the pointer, within the trace’s bounds', () => {
    fc.assert(
      fc.property(
        fc.double({ min: 1000, max: 1900, noNaN: true }),
        fc.double({ min: 1, max: 100, noNaN: true }),
        fc.double({ min: 0.1, max: 10, noNaN: true }),
        fc.double({ min: 0, max: 1, noNaN: true }),
        (from, width, factor, share) => {
          const shown = { from, to: from + width };
          const moment = from + share * width;
          const zoomed = zoom(shown, factor, moment, whole);
          expect(zoomed.from).toBeGreaterThanOrEqual(whole.from - 1e-6);
          expect(zoomed.to).toBeLessThanOrEqual(whole.to + 1e-6);
          const isAtEdge = zoomed.from <= whole.from + 1e-6 || zoomed.to >= whole.to - 1e-6;
          if (!isAtEdge) expect((moment - zoomed.from) / spanOf(zoomed)).toBeCloseTo(share, 6);
        },
      ),
    );
  });

  it('does not pan past either end', () => {
    expect(pan({ from: 1100, to: 1200 }, -500, whole)).toEqual({ from: 1000, to: 1100 });
    expect(pan({ from: 1100, to: 1200 }, 5000, whole)).toEqual({ from: 1900, to: 2000 });
    expect(centred({ from: 1100, to: 1200 }, 1500, whole)).toEqual({ from: 1450, to: 1550 });
  });

  it('has a bounded number of uniquely labelled ticks at every zoom level', () => {
    fc.assert(
      fc.property(
        fc.double({ min: 0.5, max: 3_600_000, noNaN: true }),
        fc.integer({ min: 1, max: 30 }),
        (width, most) => {
          const found = ticks({ from: 1_700_000_000_000, to: 1_700_000_000_000 + width }, most);
          expect(found.length).toBeLessThanOrEqual(most + 1);
          expect(new Set(found.map(({ label }) => label)).size).toBe(found.length);
        },
      ),
    );
  });

  it('labels a time with only as much precision as needed', () => {
    const moment = new Date(2026, 0, 1, 12, 3, 7, 214).getTime();
    expect(timeLabel(moment, 1000)).toBe('12:03:07');
    expect(timeLabel(moment, 1)).toBe('12:03:07.214');
    expect(timeLabel(moment + 0.25, 0.001)).toBe('12:03:07.214250');
  });
});

describe('the timeline model', () => {
  it('reserves a lane for a member without events, so the layout does not shift later', () => {
    const members = new Map([
      [B, 'B'],
      [A, 'A'],
    ]);
    const { lanes } = timelineModel([at(10, { kind: 'resumed' }, 1)], new Map([[B, 'leader']]), 20, members);
    expect(lanes.map(({ node, name, events }) => [node, name, events.length])).toEqual([
      [A, 'A', 1],
      [B, 'B', 0],
    ]);
    expect(lanes.map(({ roles }) => roles)).toEqual([[{ from: 10, to: 20, role: 'unknown' }], []]);
  });

  it('represents a node’s roles as spans, starting with its initial role', () => {
    const events = [
      at(10, { kind: 'role', role: 'candidate', term: 2 }, 1),
      at(20, { kind: 'role', role: 'leader', term: 2 }, 2),
    ];
    const { lanes } = timelineModel(events, new Map([[A, 'follower']]), 50);
    expect(lanes[0]?.roles).toEqual([
      { from: 10, to: 20, role: 'candidate' },
      { from: 20, to: 50, role: 'leader' },
    ]);
    const later = timelineModel(
      [at(5, { kind: 'link', peer: B, state: 'open' }, 1), ...events],
      new Map([[A, 'follower']]),
    );
    expect(later.lanes[0]?.roles[0]).toEqual({ from: 5, to: 10, role: 'follower' });
  });

  it('represents faults as spans, and extends active ones to the current time', () => {
    const events = [
      at(
        10,
        {
          kind: 'faults',
          rules: ['isolate:A:out', 'isolate:A:in', 'B:in'],
          own: ['isolate:A:out', 'isolate:A:in'],
        },
        1,
      ),
      at(20, { kind: 'paused' }, 2),
      at(30, { kind: 'faults', rules: ['B:in'], own: [] }, 3),
    ];
    const { lanes } = timelineModel(events, new Map(), 100);
    expect(lanes[0]?.faults).toEqual([
      { kind: 'rules', from: 10, to: 30, label: 'isolate' },
      { kind: 'paused', from: 20, to: 100, label: 'paused' },
    ]);
  });

  it.each([
    [['test:flaky:drop:all', 'test:flaky:reorder:all'], 'flaky'],
    [['isolate:A:in:transient', 'link:A>B', 'link:B>A'], 'isolate, faulty link'],
    [['lesson:A:out', 'test:other'], 'lesson fault, test fault'],
    [['slow', 'constructor:1'], 'rule “slow”, rule “constructor:1”'],
  ])('labels the span for the fault rules %j as %s', (own, label) => {
    const { lanes } = timelineModel([at(10, { kind: 'faults', rules: own, own }, 1)], new Map(), 100);
    expect(lanes[0]?.faults).toMatchObject([{ label }]);
  });

  it('draws messages as arrows between lanes, with no arrival time for dropped ones', () => {
    const facts = {};
    const events = [
      at(10, { kind: 'proxy', act: 'dropped', to: B, message: 'heartbeat', sent: 1 }, 1),
      at(12, { kind: 'receive', from: A, message: 'appendRequest', facts, sent: 1, sentAt: 11 }, 1, B),
    ];
    const { arrows } = timelineModel(events, new Map());
    expect(
      arrows.map(({ from, to, sentAt, arrivedAt, group }) => [from, to, sentAt, arrivedAt, group]),
    ).toEqual([
      [0, 1, 10, null, 'heartbeats'],
      [0, 1, 11, 12, 'appends'],
    ]);
  });

  it('finds the first item at or after a given time', () => {
    fc.assert(
      fc.property(
        fc.array(fc.integer({ min: 0, max: 50 })),
        fc.integer({ min: -1, max: 51 }),
        (numbers, time) => {
          const sorted = numbers.sort((a, b) => a - b);
          const naive = sorted.findIndex((value) => value >= time);
          expect(firstAt(sorted, (value) => value, time)).toBe(naive < 0 ? sorted.length : naive);
        },
      ),
    );
  });
});

it('every kind of event belongs to a group', () => {
  for (const kind of EVENT_KINDS) {
    const event = at(
      1,
      { kind, message: 'heartbeat', rules: [] } as Partial<TraceDetail> & { kind: string },
      1,
    );
    expect(GROUPS).toContain(groupOf(event));
  }
});

it('vector clocks classify events as past, future or concurrent', () => {
  const sent = { ...at(1, { kind: 'paused' }, 5), clock: { [A]: 5 } } as TraceEvent;
  const received = { ...at(2, { kind: 'paused' }, 3, B), clock: { [A]: 5, [B]: 3 } } as TraceEvent;
  const before = { ...at(1, { kind: 'paused' }, 2, B), clock: { [B]: 2 } } as TraceEvent;
  expect(relationTo(received, sent)).toBe('past');
  expect(relationTo(sent, received)).toBe('future');
  expect(relationTo(sent, before)).toBe('concurrent');
  expect(relationTo(sent, sent)).toBe('self');
});

it('becoming a candidate or leader counts as an election event', () => {
  const role = (name: string): TraceEvent =>
    at(1, { kind: 'role', role: name, term: 1 } as Partial<TraceDetail> & { kind: string }, 1);
  expect(['follower', 'candidate', 'leader'].map((name) => LANDMARKS.election(role(name)))).toEqual([
    false,
    true,
    true,
  ]);
});

it('the pointer selects the nearest visible event, preferring a role change to a message', () => {
  const events = [
    at(100, { kind: 'role', role: 'leader', term: 1 }, 1),
    at(101, { kind: 'send', to: B, message: 'heartbeat', facts: {} }, 2),
  ];
  const model = timelineModel(events, new Map(), 200);
  const picture = {
    model,
    shown: { from: 100, to: 200 },
    hidden: new Set<string>(),
    chosen: null,
    cursor: null,
    range: null,
  };
  const layout = new Layout({ ...picture, groups: new Set(GROUPS) }, 1044);
  expect(layout.eventAt(layout.x(100.6), layout.y(0), 14)?.kind).toBe('role');
  const filtered = new Layout({ ...picture, groups: new Set(['heartbeats'] as const) }, 1044);
  expect(filtered.eventAt(filtered.x(100.6), filtered.y(0), 14)?.kind).toBe('send');
  expect(layout.eventAt(layout.x(150), layout.y(0), 14)).toBeNull();
});

it.each([-4, -2, -1, 1, 2, 4])('a lost message across %i lanes ends just before its receiver', (lanes) => {
  const rest = Math.sign(lanes) * (lanes * LANE_HEIGHT - stopBefore(0, lanes * LANE_HEIGHT));
  expect(rest).toBeGreaterThan(0);
  expect(rest).toBeLessThan(LANE_HEIGHT / 4);
});

it('a crashed leader is shown as leader only until its last event', () => {
  const led = [at(10, { kind: 'role', role: 'leader' }, 1), at(20, { kind: 'commit' }, 2)];
  const roles = (events: TraceEvent[], away: string[]): string[] | undefined =>
    timelineModel(events, new Map(), 50, new Map(), new Set(away)).lanes[0]?.roles.map(
      ({ role, to }) => `${role} ${to}`,
    );
  expect(roles(led, [])).toEqual(['leader 50']);
  expect(roles(led, [A])).toEqual(['leader 20', 'unknown 50']);
  expect(roles([...led, at(40, { kind: 'start' }, 3)], [])).toEqual([
    'leader 20',
    'unknown 40',
    'follower 50',
  ]);
});

it('the summary counts the visible events, and excludes heartbeats and pings by default', () => {
  const events = [
    at(10, { kind: 'role', role: 'leader' }, 1),
    at(20, { kind: 'commit', from: 0, to: 7 }, 2),
    at(21, { kind: 'commit', from: 0, to: 5 }, 1, B),
    at(30, { kind: 'proxy', act: 'dropped', to: B, message: 'appendRequest' }, 3),
    at(31, { kind: 'proxy', act: 'delayed', to: B, message: 'appendRequest' }, 4),
    at(32, { kind: 'proxy', act: 'dropped', to: B, message: 'heartbeat' }, 5),
    at(33, { kind: 'proxy', act: 'dropped', to: B, message: 'ping' }, 6),
  ];
  const said = (from: number, to: number, ...leftOut: string[]): string =>
    summary(
      summaryOf(events, { from, to }, { groups: new Set(MAIN_GROUPS), leftOut: new Set(leftOut) }),
      '2 s',
    );
  expect(said(0, 40)).toBe('This 2 s window shows A’s election, 1 lost message and commits up to entry 7.');
  expect(said(21, 29)).toBe('This 2 s window shows commits up to entry 5.');
  expect(said(21, 40, B)).toBe('No new leaders or commits in this 2 s window.');
});

it('a lane is stopped from a crash that the page saw, but not in a later silence', () => {
  const start = { kind: 'start', term: 1 } as const;
  const events = [at(10, start, 1), at(30, start, 2), at(50, start, 3)];
  const crashes = [
    { memberId: A, at: 20 },
    { memberId: B, at: 40 },
    { memberId: A, at: 60 },
  ];
  const [lane] = timelineModel(events, new Map(), 70, new Map(), new Set([A]), [], crashes).lanes;
  expect(lane?.roles.map(({ from, role }) => `${from} ${role}`)).toEqual([
    '10 unknown',
    '20 stopped',
    '30 unknown',
    '50 unknown',
    '60 stopped',
  ]);
});

it('labels the arrows of a module’s messages with the user’s type, even if they are dropped', () => {
  const facts = { type: 'store', body: '1' };
  const received = { kind: 'receive', from: A, sent: 1, sentAt: 1 } as const;
  const events = [
    at(2, { ...received, message: 'custom', facts: { ...facts, type: 'query' } }, 1, B),
    at(3, { ...received, message: 'forwardRequest', facts }, 2, B),
    at(4, { kind: 'send', to: B, message: 'custom', facts }, 3),
    at(4, { kind: 'proxy', act: 'dropped', to: B, message: 'custom', sent: 3 }, 4),
  ];
  expect(timelineModel(events, new Map()).arrows.map(({ label }) => label)).toEqual(['query', null, 'store']);
});
