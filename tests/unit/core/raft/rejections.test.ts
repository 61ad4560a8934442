import { expect, it } from 'vitest';
import type { Input } from '../../../../src/core/raft/interface.ts';
import type { RaftMessage } from '../../../../src/core/raft/message.ts';
import { CoreCluster, id } from '../../../support/core-cluster.ts';

const APPEND = { type: 'appendRequest', prevIndex: 1, prevTerm: 1, entries: [], commitIndex: 0 };
const HEARTBEAT = { type: 'heartbeat', commitIndex: 0, readRound: 0 };
const accepted = (matchIndex: number): object => ({
  type: 'appendResponse',
  result: { kind: 'accepted', matchIndex },
});

// A leads term 2, and all have committed two entries.
it.each<[string, string, object, string]>([
  ['A', 'B', { ...APPEND, prevIndex: 2 }, 'it contradicts committed entries'],
  ['C', 'B', APPEND, 'term 2 has another leader'],
  ['C', 'A', HEARTBEAT, 'term 2 has another leader'],
  ['B', 'A', accepted(3), 'it acknowledges entries that were never sent'],
  ['Z', 'A', accepted(1), 'it is not a member'],
])('a message from %s to %s is rejected with its type and a reason: %j', (from, to, fields, reason) => {
  const cluster = CoreCluster.of('ABC');
  cluster.elect('A');
  cluster.tick(3);
  const message = { ...fields, from: id(from), to: id(to), term: 2 } as RaftMessage;
  const input: Input = { type: 'message', message };
  expect(cluster.input(to, input)).toEqual([
    { type: 'trace', event: { kind: 'refused', what: message.type, from: id(from), reason } },
  ]);
});
