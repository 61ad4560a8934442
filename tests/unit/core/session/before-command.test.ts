import { expect, it } from 'vitest';
import { CLUSTER_VERSION } from '../../../../src/core/common/cluster-version.ts';
import { encodeTransaction } from '../../../../src/core/kv/instruction.ts';
import { encodeEnvelope } from '../../../../src/core/session/envelope.ts';
import { createState } from '../../../../src/node/replica/replica.ts';

/** Applies a command of session 3 with entry 5, which also ends session 2. Returns the revision at each call of the hook. */
function revisionsAtHook(sequence: number, after: number): number[] {
  const { machine, values } = createState();
  const ordered = (place: { sequence: number; after: number }): Uint8Array => {
    const command = encodeTransaction([{ op: 'SET', key: 'k', val: String(place.sequence) }]);
    return encodeEnvelope({ kind: 'ordered', session: 3, lowestPending: 1, command, ...place });
  };
  machine.upgrade(CLUSTER_VERSION, 1);
  machine.apply(encodeEnvelope({ kind: 'open', ttlMs: 1000 }), 2, 0);
  machine.apply(encodeEnvelope({ kind: 'open', ttlMs: 60_000 }), 3, 0);
  machine.apply(ordered({ sequence: 1, after: 0 }), 4, 0);
  const revisions: number[] = [];
  machine.beforeCommand = () => revisions.push(values.revision);
  machine.apply(ordered({ sequence, after }), 5, 2000);
  return revisions;
}

it('a read before a command sees the previous revision, even if the entry also ends a session', () => {
  expect(revisionsAtHook(2, 1)[0]).toBe(4);
});

it('a duplicate or out-of-order command does not unblock reads', () => {
  expect(revisionsAtHook(1, 0)).toEqual([]);
  expect(revisionsAtHook(3, 2)).toEqual([]);
});
