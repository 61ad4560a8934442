import { expect, test, vi } from 'vitest';
import { ChannelGate } from '../../../../../src/rooms/library/guests/server/channel-gate.ts';
import { ManualClock } from '../../../../support/manual-clock.ts';

const PACKET = { channel: 'chat', from: 'ada', tab: 'page', json: '0', count: 1 };

function open() {
  const deps = {
    clock: new ManualClock(),
    clusterId: () => 'room',
    requestRevision: vi.fn(),
    forward: vi.fn(),
  };
  return { ...deps, gate: new ChannelGate(deps) };
}

test('a value without a revision passes at once, and only once', () => {
  const { gate, forward } = open();
  gate.add(PACKET);
  expect(forward).toHaveBeenCalledOnce();
  gate.onMirror(1, true);
  expect(forward).toHaveBeenCalledOnce();
});

test('a held value passes once, without its revision', () => {
  const { gate, forward } = open();
  gate.add({ ...PACKET, grantsRevision: 1 });
  expect(forward).not.toHaveBeenCalled();
  gate.onMirror(1, false);
  gate.onMirror(2, false);
  expect(forward.mock.calls).toEqual([[PACKET]]);
});

test('the gate polls for the next revision every 50 ms, only while it holds values', () => {
  const { gate, clock, requestRevision } = open();
  gate.onMirror(3, false);
  gate.add({ ...PACKET, grantsRevision: 9 });
  gate.add({ ...PACKET, grantsRevision: 9 });
  clock.advance(100);
  gate.onMirror(9, false);
  clock.advance(100);
  expect(requestRevision.mock.calls).toEqual([[4], [4], [4]]);
});

test('the revision of the grants advances only when the invitations change', () => {
  const { gate } = open();
  gate.onMirror(3, false);
  expect(gate.grantsRevision()).toBe(0);
  gate.onMirror(4, true);
  expect(gate.grantsRevision()).toBe(4);
});

test('a revocation that the mirror has already reached changes nothing', () => {
  const { gate } = open();
  gate.onMirror(3, false);
  gate.onRevoked(3);
  expect(gate.grantsRevision()).toBe(0);
});

test('a revocation still counts after the mirror has caught up, until the next change', () => {
  const { gate } = open();
  gate.onRevoked(3);
  gate.onMirror(3, false);
  gate.onMirror(4, false);
  expect(gate.grantsRevision()).toBe(3);
  gate.onMirror(5, true);
  expect(gate.grantsRevision()).toBe(5);
});
