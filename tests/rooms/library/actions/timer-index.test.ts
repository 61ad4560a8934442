import fc from 'fast-check';
import { expect, test } from 'vitest';
import { BatchTimers, TimerIndex } from '../../../../src/rooms/library/actions/timers.ts';

const itemOf = (key: string, at: number) => ({
  key,
  value: JSON.stringify({ run: ['ring', '[]'], at }),
  revision: 1,
  createdRevision: 1,
  version: 1,
});
const time = fc.integer({ min: 0, max: 9 });
const changes = fc.array(fc.tuple(fc.constantFrom('a', 'b', 'c', 'd', 'e', 'f'), fc.option(time), time), {
  maxLength: 30,
});

test('the index and a batch on top of it agree with a plain map', () => {
  const check = (stored: [string, number | null, number][], written: [string, number | null, number][]) => {
    const index = new TimerIndex(() => 1);
    index.set('old', itemOf('old', 0));
    index.clear();
    const model = new Map<string, number>();
    const note = (key: string, at: number | null) => {
      model.delete(key);
      if (at !== null) model.set(key, at);
      return [...model].sort(([, one], [, other]) => one - other);
    };
    for (const [key, at, now] of stored) {
      if (at === null) index.delete(key);
      else index.set(key, itemOf(key, at));
      const sorted = note(key, at);
      expect(index.inOrder.map((timer) => [timer.key, timer.at])).toEqual(sorted);
      expect(index.firstAfter(now)).toBe(sorted.find(([, each]) => each > now)?.[1] ?? null);
    }
    const batch = new BatchTimers(index, false);
    const untouched = new Set(index.inOrder);
    for (const [key, at, now] of written) {
      batch.set(key, at === null ? null : { at });
      const [, firstAt = Infinity] = note(key, at)[0] ?? [];
      const due = batch.firstDue(now);
      expect(due?.at).toBe(firstAt <= now ? firstAt : undefined);
      expect(due === null || model.get(due.key) === due.at).toBe(true);
      for (const timer of untouched) if (timer.key === key) untouched.delete(timer);
      const dueKeys = [...untouched].filter((timer) => timer.at <= now).map((timer) => timer.key);
      expect(batch.dueKeys(now, 2)).toEqual(dueKeys.slice(0, 2));
    }
  };
  fc.assert(fc.property(changes, changes, check), { seed: 1, numRuns: 300 });
});
