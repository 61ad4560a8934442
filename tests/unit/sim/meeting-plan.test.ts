import { expect, test } from 'vitest';
import { planMeeting, SkipBudget } from '../../sim/scenarios/tabs/meeting-plan.ts';

const HOUR_MS = 3_600_000;

const budgetWithReturnAt = (atMs: number): SkipBudget =>
  new SkipBudget({
    first: [0],
    changes: [
      { atMs: 10_000, person: 0, kind: 'goodbye' },
      { atMs: 10_000, person: 1, kind: 'arrival' },
      { atMs, person: 0, kind: 'arrival' },
    ],
  });

test('a meeting simulates more than two minutes between a person’s widely spaced arrivals', () => {
  const budget = budgetWithReturnAt(600_000);
  expect(budget.take(0, 10_000)).toBe(10_000);
  expect(budget.take(10_000, 600_000)).toBe(468_000);
  expect(budget.take(478_000, 600_000)).toBe(0);
  expect(budget.take(600_000, 700_000)).toBe(100_000);
});

test('a meeting simulates the probation period after a person quickly rejoins', () => {
  const budget = budgetWithReturnAt(60_000);
  expect(budget.take(10_000, 60_000)).toBe(50_000);
  expect(budget.take(91_000, 100_000)).toBe(0);
  expect(budget.take(92_000, 100_000)).toBe(8000);
});

test('only absent people arrive, only present people leave, and a meeting has 3 to 12 people', () => {
  const { first, changes } = planMeeting(1, 10 * HOUR_MS);
  const present = new Set(first);
  expect(changes.length).toBeGreaterThan(500);
  const sizes: number[] = [];
  for (const { person, kind } of changes) {
    expect(present.delete(person)).toBe(kind !== 'arrival');
    if (kind === 'arrival') present.add(person);
    sizes.push(present.size);
  }
  const later = sizes.slice(100);
  expect([Math.min(...later), Math.max(...later)]).toEqual([3, 12]);
  const silent = changes.filter(({ kind }) => kind === 'silent departure');
  expect(silent.length / (changes.length / 2)).toBeCloseTo(0.1, 1);
});
