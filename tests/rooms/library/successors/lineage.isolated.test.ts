import fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { hintStorage } from '../../../../src/tab/browser/hint-storage.ts';
import { Lineage, NO_BASE } from '../../../../src/rooms/library/successors/lineage.ts';
import type { HintStorage } from '../../../../src/tab/supervisor/platform.ts';
import { hintStorage as storageOf } from '../../../../src/rooms/simulated-browser/device/browser.ts';
import { interruptEveryStep } from '../../../support/interrupt.ts';

const NOW = 1e12;
const REPORT = { stamp: NOW + 1, kind: 'started-anew', leftMs: 1000 } as const;

function lineageIn(browserStorage: HintStorage, now = NOW): Lineage {
  return new Lineage({ browserStorage, clock: { deviceNow: () => now } as never }, 'room');
}

function twoTabs(): [Lineage, Lineage] {
  vi.stubGlobal('localStorage', storageOf(new Map()));
  const open = () => lineageIn(hintStorage('localStorage', () => undefined));
  return [open(), open()];
}

test('a dismissal clears the fork report stored by another tab in the same browser', () => {
  const [first, second] = twoTabs();
  first.reportFork('started-anew');
  second.endFork();
  first.mergeRecord(second.record);
  expect([first.isForked, first.record]).toEqual([false, second.record]);
});

test('a room that has new writes no longer counts as behind in another tab of the browser', () => {
  const [first, second] = twoTabs();
  first.setFailed('other', 'behind');
  second.setFailed('other', 'newer-copy');
  expect(first.hasFailed('other', 'behind')).toBe(false);
});

test('two browsers agree on the fork report after concurrent changes, even if one has a wrong clock', () => {
  const events = fc.array(fc.tuple(fc.boolean(), fc.constantFrom('report', 'dismiss', 'hear')));
  const converges = fc.property(events, (all) => {
    const one = lineageIn(storageOf(new Map()));
    const other = lineageIn(storageOf(new Map()), NOW + 3_600_000);
    for (const [isFirst, event] of all) {
      const [own, peer] = isFirst ? [one, other] : [other, one];
      if (event === 'report') own.reportFork('started-anew');
      else if (event === 'dismiss') own.endFork();
      else own.mergeRecord(peer.record);
    }
    one.mergeRecord(other.record);
    other.mergeRecord(one.record);
    expect(one.isForked).toBe(other.isForked);
  });
  fc.assert(converges, { seed: 1, numRuns: 500 });
});

test.each([
  ['another member’s report', (lineage: Lineage) => lineage.mergeRecord(REPORT)],
  ['a closed replica', (lineage: Lineage) => lineage.reportClosedCopy('member')],
  ['regaining quorum despite having a successor', (lineage: Lineage) => lineage.onQuorum()],
])('a fork that is known from %s is reported after a crash at any step', async (_, notice) => {
  await interruptEveryStep(['a crash'], ({ step }) => {
    const storage = storageOf(new Map());
    lineageIn(storage).setSuccessor({ secret: 'other', base: NO_BASE });
    let isAlive = true;
    const survives = (key: string): boolean => (isAlive &&= step(key) === null);
    notice(
      lineageIn({
        getItem: (key) => storage.getItem(key),
        setItem: (key, value) => {
          if (survives(key)) storage.setItem(key, value);
        },
        removeItem: (key) => {
          if (survives(key)) storage.removeItem(key);
        },
      }),
    );
    const reloaded = lineageIn(storage);
    notice(reloaded);
    expect(reloaded.isForked).toBe(true);
    return Promise.resolve();
  });
});
