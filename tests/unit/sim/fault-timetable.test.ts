import { expect, it } from 'vitest';
import { FaultTimetable } from '../../../src/sim/common/fault-timetable.ts';
import { Scheduler } from '../../../src/sim/common/scheduler.ts';

it('a fault starts after its delay, and ends after its duration or when endAll() is called', () => {
  const scheduler = new Scheduler();
  const passUntil = (timeMs: number): void => {
    while (scheduler.step(timeMs));
  };
  passUntil(1000);
  const timetable = new FaultTimetable(scheduler);
  const events: string[] = [];
  const common = { pick: 0, strength: 0 };
  const faults = [
    { ...common, kind: 'sleep', atMs: 100, forMs: 900 },
    { ...common, kind: 'offline', atMs: 200, forMs: 50 },
    { ...common, kind: 'burst', atMs: 300, forMs: 0 },
  ] as const;
  timetable.plan(faults, ({ kind, forMs }) => {
    events.push(`${scheduler.now} ${kind}`);
    timetable.during(forMs, kind === 'burst' ? null : () => events.push(`${scheduler.now} end of ${kind}`));
  });
  passUntil(1500);
  expect(timetable.lastEndMs).toBe(2000);
  timetable.endAll();
  passUntil(3000);
  expect(events).toEqual([
    '1100 sleep',
    '1200 offline',
    '1250 end of offline',
    '1300 burst',
    '1500 end of sleep',
  ]);
});
