import { expect, test } from 'vitest';
import { NodeTraffic } from '../../../../src/lab/node/traffic.ts';
import type { MemberId } from '../../../../src/core/common/ids.ts';

const peer = (number: number): MemberId => String(number).padStart(16, '0') as MemberId;

test('a joining node keeps its counts of messages sent before it knew the members', () => {
  const traffic = new NodeTraffic();
  traffic.onSent(peer(1));
  expect(traffic.views(new Set())).toEqual([]);
  traffic.onSent(peer(1));
  expect(traffic.views(new Set([peer(1)]))).toMatchObject([{ peer: peer(1), sent: 2 }]);
});

test('a node evicts the oldest non-members’ traffic counters, but never a member’s', () => {
  const traffic = new NodeTraffic();
  for (let number = 0; number < 100; number += 1) traffic.onSent(peer(number));
  traffic.views(new Set([peer(0)]));
  const kept = traffic.views(new Set([0, 1, 99].map(peer)));
  expect(kept.map((link) => link.peer)).toEqual([peer(0), peer(99)]);
});
