import { expect, test, vi } from 'vitest';
import { Forks } from '../../../../src/rooms/library/successors/forks.ts';
import type { Fingerprint } from '../../../../src/rooms/library/contract/fingerprint.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

const OWN: Fingerprint = {
  digest: 'own',
  lastWrite: 5,
  leaders: [{ term: 1, run: 1, lastIndex: 9 }],
  bases: [],
};

test('a side that should switch does not redirect guests invited after its fingerprint was computed', () => {
  const forks = new Forks({ secret: 'own', run: { status: { hasQuorum: true, lastIndex: 12 } } } as never);
  vi.spyOn(forks.fingerprint, 'current', 'get').mockReturnValue(OWN);
  const fingerprint = { ...OWN, digest: 'other', lastWrite: 100 };
  forks.sides.add(
    'page',
    { secret: 'other', base: null, generation: 1, fingerprint, isSuccessor: true },
    () => true,
  );
  expect([forks.sendsGuestsOn(5), forks.sendsGuestsOn(12)]).toEqual([true, false]);
});

test.each([
  ['sends its guests to a successor that started from its data', 'own', true],
  ['keeps its guests if the successor started from other data', 'older', false],
])('without a common leader, a side %s', (_, digest, sendsOn) => {
  const forks = new Forks({ secret: 'own', run: { status: { hasQuorum: true, lastIndex: 12 } } } as never);
  vi.spyOn(forks.fingerprint, 'current', 'get').mockReturnValue(OWN);
  const bases = [{ id: 'base', digest, lastWrite: 5 }];
  const fingerprint = { digest: 'other', lastWrite: 100, leaders: [], bases };
  forks.sides.add(
    'page',
    { secret: 'other', base: null, generation: 1, fingerprint, isSuccessor: true },
    () => true,
  );
  expect(forks.sendsGuestsOn(5)).toBe(sendsOn);
});

test('closing cancels the timer that was started when a restored room was detected', () => {
  const clock = new ManualClock();
  const onChange = vi.fn();
  const forks = new Forks({ clock, run: { status: null }, onChange } as never);
  forks.onOtherOrigin();
  forks.close();
  clock.advance(60_000);
  expect(onChange).toHaveBeenCalledOnce();
});
