import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Moment } from '../../../../src/lab/playback/moments.ts';
import { SlowMotion } from '../../../../src/lab/diagram/stage/traffic/slow-motion.ts';
import type { ClientCall, LiveNode } from '../../../../src/lab/model/view.ts';
import type { TraceEvent } from '../../../../src/instruments/trace/events/event.ts';
import { eventOf } from '../../../support/trace-events.ts';
import { logOf, momentWith, noOp, written, type Member } from './support.ts';

const ENTRIES = [noOp(2), written(3, 'x', 'old'), written(4, 'x', 'new'), written(5, 'x', 'next'), noOp(6)];
const START = 10_000;
const FRAME_MS = 50;

/** How far the write `x=new` has got at a member. */
type Step = 'lacks' | 'has' | 'committed';

function memberAt(step: Step, now: number): Member {
  const log = logOf(step === 'lacks' ? 3 : 4, { commitIndex: step === 'committed' ? 4 : 3 });
  return { log, at: now, copy: { key: 'x', value: step === 'committed' ? 'new' : 'old' } };
}

/** A leads, and knows of each follower that has the entry. */
function clusterAt(steps: Record<string, Step>, now: number): Moment {
  const members = Object.fromEntries(
    Object.entries(steps).map(([name, step]) => [name, memberAt(step, now)]),
  );
  const progress = Object.entries(steps)
    .slice(1)
    .map(([name, step]) => {
      const matchIndex = step === 'lacks' ? 3 : 4;
      return { name, state: 'replicate' as const, matchIndex, nextIndex: matchIndex + 1 };
    });
  return momentWith({ ...members, A: { ...members['A'], role: 'leader', progress } });
}

function stepOf({ detail: { log } }: LiveNode): Step {
  return log.commitIndex >= 4 ? 'committed' : log.last >= 4 ? 'has' : 'lacks';
}

const NOBODY = { A: 'lacks', B: 'lacks', C: 'lacks' } as const;
const ALL = { A: 'committed', B: 'committed', C: 'committed' } as const;

function callAt(at: string, outcome: 'ok' | 'unknown' | null = 'ok'): ClientCall {
  const answer = outcome && { outcome, at: START + 7 };
  return { at, algorithm: 'raft', kind: 'write', key: 'x', value: 'new', askedAt: START, answer };
}

class Viewer {
  now = START;
  readonly motion = new SlowMotion(() => this.now);
  events: TraceEvent[] = [];

  constructor(before: Record<string, Step> = NOBODY) {
    this.see(clusterAt(before, START));
  }

  see(moment: Moment, calls: ClientCall[] = []) {
    const shown = this.motion.show({ moment, calls }, { entries: ENTRIES, events: this.events });
    const legs = this.motion.followed?.legsAt(this.now) ?? [];
    this.now += FRAME_MS;
    return { ...shown, legs };
  }

  /** Each different picture of the next eight seconds: the logs, the messages, and the client's answer. */
  film(steps: Record<string, Step>, calls: ClientCall[] = []): string[] {
    const signs = { lacks: '-', has: 'o', committed: '#' };
    const pictures = Array.from({ length: 8000 / FRAME_MS }, () => {
      const { moment, legs, calls: shown } = this.see(clusterAt(steps, this.now), calls);
      const messages = legs.map(
        ({ from, to, carries, end }) =>
          `${from ?? 'client'}>${to ?? 'client'}:${end === 'dropped' ? end : carries}`,
      );
      const logs = moment.nodes.map((node) => signs[stepOf(node)]).join('');
      return [logs, ...messages, ...shown.flatMap(({ answer }) => answer?.outcome ?? [])].join(' ');
    });
    return pictures.filter((picture, at) => picture !== pictures[at - 1]);
  }
}

describe('an animated write in a real cluster', () => {
  test('travels from the client to each log, and shows as committed once a majority has it', () => {
    const viewer = new Viewer();
    expect(viewer.film(ALL, [callAt('B')])).toEqual([
      '--- client>B:write',
      '--- B>A:write',
      'o--',
      'o-- A>B:write A>C:write',
      'ooo',
      'ooo B>A:stored C>A:stored',
      '#oo',
      '### B>client:ok',
      '### ok',
    ]);
    expect([viewer.motion.isFollowing, viewer.motion.isLagging]).toEqual([false, false]);
  });

  test('starts at the leader if another page made it', () => {
    expect(new Viewer().film(ALL).slice(0, 2)).toEqual(['o--', 'o-- A>B:write A>C:write']);
  });

  test('is committed by a single voter without any message', () => {
    expect(new Viewer({ A: 'lacks' }).film({ A: 'committed' }, [callAt('A')])).toEqual([
      '- client>A:write',
      'o',
      '# A>client:ok',
      '# ok',
    ]);
  });

  test('travels only to members that receive it, and is not committed without a majority', () => {
    const pictures = new Viewer().film({ ...NOBODY, A: 'has' }, [callAt('A', null)]);
    expect(pictures).toEqual(['--- client>A:write', 'o--']);
  });

  test.each([
    ['ends in a cross if a fault rule dropped it', 3, 'o-- A>C:dropped A>B:write'],
    ['shows no cross if a fault rule dropped a different entry', 2, 'o-- A>B:write'],
  ])('%s', (_, prevIndex, expected) => {
    const viewer = new Viewer();
    const message = { to: 'C', message: 'appendRequest' };
    viewer.events = [
      eventOf({ kind: 'send', ...message, facts: { prevIndex, entries: 1 } }, 1),
      eventOf({ kind: 'proxy', act: 'dropped', ...message, sent: 1 }, 2),
    ].map((event) => ({ ...event, node: 'A', time: START }) as TraceEvent);
    const picture = viewer.film({ ...ALL, C: 'lacks' })[1] ?? '';
    expect(picture.split(' ').sort()).toEqual(expected.split(' ').sort());
  });

  test('delays its response until its entry is reported, but only briefly if none is', () => {
    expect(new Viewer().film(NOBODY, [callAt('B')])).toEqual(['---', '--- ok']);
    expect(new Viewer().film(NOBODY, [callAt('B', 'unknown')])).toEqual(['--- unknown']);
  });

  test('never runs ahead of the real state, in whatever order reports arrive', () => {
    const names = ['A', 'B', 'C', 'D', 'E'];
    const times = fc.tuple(fc.nat(3000), fc.nat(3000));
    const order: Step[] = ['lacks', 'has', 'committed'];
    fc.assert(
      fc.property(fc.array(times, { minLength: 5, maxLength: 5 }), (plan) => {
        const viewer = new Viewer(Object.fromEntries(names.map((name) => [name, 'lacks'])));
        let before = names.map(() => 0);
        for (let ms = 0; ms < 8000; ms += FRAME_MS) {
          const truth = plan.map(([gets, wait]) => (ms >= gets + wait ? 2 : ms >= gets ? 1 : 0));
          const steps = Object.fromEntries(names.map((name, at) => [name, order[truth[at] ?? 0] ?? 'lacks']));
          const { moment, legs } = viewer.see(clusterAt(steps, viewer.now), [callAt('B', null)]);
          const shown = moment.nodes.map((node) => order.indexOf(stepOf(node)));
          const isWrong = (step: number, at: number): boolean =>
            step > (truth[at] ?? 0) ||
            step < (before[at] ?? 0) ||
            (moment.nodes[at]?.detail.copy?.value === 'new') !== (step === 2);
          expect(shown.filter(isWrong)).toEqual([]);
          const sent = legs.filter(({ from, carries }) => from === 'A' && carries === 'write');
          expect(sent.filter(({ to }) => steps[to ?? ''] === 'lacks')).toEqual([]);
          if (viewer.motion.isFollowing && shown.includes(2))
            expect(shown.filter((step) => step > 0).length).toBeGreaterThan(2);
          before = shown;
        }
        expect(before).toEqual([2, 2, 2, 2, 2]);
      }),
      { seed: 1, numRuns: 40 },
    );
  });
});

describe('the diagram skips slow motion', () => {
  const withLogs = (last: number, now: number, change: Member = {}): Moment => {
    const member = { log: logOf(last), at: now };
    return momentWith({ A: { ...member, role: 'leader', ...change }, B: member, C: member });
  };
  const isPresent = (viewer: Viewer, moment: Moment): boolean => viewer.see(moment).moment === moment;

  test('if two writes arrive together or in quick succession', () => {
    expect(isPresent(new Viewer(), withLogs(5, START))).toBe(true);
    const viewer = new Viewer();
    expect([isPresent(viewer, withLogs(4, START)), isPresent(viewer, withLogs(5, START))]).toEqual([
      false,
      true,
    ]);
  });

  test('except for a write after a pause, even one accompanied by an internal entry', () => {
    const viewer = new Viewer();
    viewer.see(withLogs(4, START));
    viewer.now += 1000;
    viewer.see(withLogs(6, START));
    expect(viewer.motion.followed?.write).toMatchObject({ index: 5, label: 'x=next' });
  });

  test.each<[string, Member]>([
    ['a member crashes', { state: 'stopped' }],
    ['the leader steps down', { role: 'follower' }],
    ['another term begins', { term: 3 }],
  ])('when %s', (_, change) => {
    const viewer = new Viewer();
    expect([isPresent(viewer, withLogs(4, START)), isPresent(viewer, withLogs(4, START, change))]).toEqual([
      false,
      true,
    ]);
  });

  test('if the write is old, because the page was hidden', () => {
    const viewer = new Viewer();
    viewer.now += 5000;
    expect(isPresent(viewer, withLogs(4, viewer.now))).toBe(true);
  });
});

describe('heavy load', () => {
  const endingAt = (last: number, at: number): Moment =>
    momentWith({ A: { role: 'leader', log: logOf(last), at } });

  test.each([
    [8, false],
    [9, true],
  ])('is detected at %i new entries in one report: %s', (count, isUnderLoad) => {
    const viewer = new Viewer();
    viewer.see(endingAt(3, viewer.now));
    viewer.see(endingAt(3 + count, viewer.now));
    expect(viewer.motion.isUnderLoad).toBe(isUnderLoad);
  });

  test('is cleared soon after the last busy report, or when the diagram leaves live mode', () => {
    const viewer = new Viewer();
    viewer.see(endingAt(3, viewer.now));
    viewer.see(endingAt(100, viewer.now));
    viewer.now += 1000;
    expect(viewer.motion.isUnderLoad).toBe(true);
    viewer.now += 500;
    expect(viewer.motion.isUnderLoad).toBe(false);
    viewer.see(endingAt(200, viewer.now));
    viewer.motion.stop();
    expect(viewer.motion.isUnderLoad).toBe(false);
  });
});

describe('slow motion', () => {
  test('hides only the response to the call that it is animating', () => {
    const viewer = new Viewer();
    const read = { ...callAt('A'), kind: 'read' as const, askedAt: START - 5 };
    const { calls } = viewer.see(clusterAt(ALL, viewer.now), [read, callAt('A')]);
    expect(calls.map(({ answer }) => answer?.outcome)).toEqual(['ok', undefined]);
  });

  test('raises the leader’s match indexes only when the responses are shown', () => {
    const viewer = new Viewer();
    const { moment } = viewer.see(clusterAt(ALL, viewer.now));
    expect(moment.nodes[0]?.detail.progress.map(({ matchIndex }) => matchIndex)).toEqual([3, 3]);
  });

  test('skips a write if the logs had no earlier entry from the leader’s term', () => {
    const motion = new SlowMotion(() => START);
    const live = { entries: [written(1, 'x', 'new')], events: [] };
    for (const last of [0, 1])
      motion.show(
        { moment: momentWith({ A: { role: 'leader', log: logOf(last), at: START } }), calls: [] },
        live,
      );
    expect(motion.isFollowing).toBe(false);
  });
});
