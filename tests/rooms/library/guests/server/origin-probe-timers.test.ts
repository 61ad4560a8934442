import { expect, test } from 'vitest';
import { OriginProbe } from '../../../../../src/rooms/library/guests/server/origin-probe.ts';
import { ManualClock } from '../../../../support/manual-clock.ts';
import { FakeSearch } from './fake-member.ts';

const SAME = { type: 'origin', isSame: true };

function open() {
  const clock = new ManualClock();
  const search = new FakeSearch();
  let notify = (): void => undefined;
  const probe = new OriginProbe({
    clock,
    origin: 'origin',
    proof: Promise.resolve('proof'),
    onFork: () => undefined,
    search: (onChange) => {
      notify = onChange;
      return search;
    },
  });
  const find = (...ids: string[]): void => {
    search.members = ids.map((id) => ({ id, isLocal: false }));
    notify();
    clock.settle();
  };
  find('first', 'second');
  return { clock, probe, find, wires: search.wires };
}

test('a probe asks a silent member again only after its stream has timed out', async () => {
  const { clock, wires } = open();
  await wires[0]?.say(SAME);
  clock.advance(20_000);
  expect(wires).toHaveLength(2);
  clock.advance(1000);
  expect(wires).toHaveLength(3);
});

test('a probe asks a member that has hung up again after five seconds', async () => {
  const { clock, wires } = open();
  await wires[0]?.leave();
  clock.advance(4999);
  expect(wires).toHaveLength(2);
  clock.advance(1);
  expect(wires).toHaveLength(3);
});

test('a probe asks a member again that has left and returned', async () => {
  const { find, wires } = open();
  await wires[0]?.say(SAME);
  find('second');
  find('first', 'second');
  expect(wires).toHaveLength(3);
});

test('a probe keeps no timer or wire once all members have its origin', async () => {
  const { clock, wires } = open();
  for (const wire of wires) await wire.say(SAME);
  clock.advance(1000);
  expect(clock.pendingTimers).toBe(0);
  expect(wires).toMatchObject([{ isClosed: true }, { isClosed: true }]);
});

test('a closed probe keeps no timer, and asks no new member', () => {
  const { clock, probe, find, wires } = open();
  find('first');
  probe.close();
  find('third');
  expect(clock.pendingTimers).toBe(0);
  expect(wires).toHaveLength(2);
});
