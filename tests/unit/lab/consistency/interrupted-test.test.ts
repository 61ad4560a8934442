import { expect, it } from 'vitest';
import { InterruptedTest } from '../../../../src/lab/consistency/interrupted-test.ts';

const RUN = { name: 'nemesis', algorithm: 'abd', seed: 7, durationMs: 5000, faults: ['crash'] } as const;

function pageWith(items: Map<string, string>): InterruptedTest {
  return new InterruptedTest({
    getItem: (key) => items.get(key) ?? null,
    setItem: (key, value) => void items.set(key, value),
    removeItem: (key) => void items.delete(key),
  });
}

it('an interrupted test is reported only on the next page load', () => {
  const items = new Map<string, string>();
  pageWith(items).save(RUN);
  expect([pageWith(items).take(), pageWith(items).take()]).toEqual([RUN, null]);
});

it.each(['{', '{"name":"nemesis"}'])('a page ignores the corrupt record %s', (text) => {
  const items = new Map<string, string>();
  pageWith(items).save(RUN);
  for (const key of items.keys()) items.set(key, text);
  expect(pageWith(items).take()).toBeNull();
});
