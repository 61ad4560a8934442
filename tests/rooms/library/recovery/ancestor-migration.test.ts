import { expect, test, vi } from 'vitest';
import { RANGE_VERSION } from '../../../../src/core/common/cluster-version.ts';
import { ANCESTORS_KEY } from '../../../../src/rooms/library/contract/room-keys.ts';
import { REVISION_GAP } from '../../../../src/rooms/library/contract/fingerprint.ts';
import { AncestorMigration } from '../../../../src/rooms/library/recovery/ancestor-migration.ts';
import { BASE, fakeRun, NEXT, OLD, TWIN, type StatusChanges } from '../successors/support.ts';

const listOf = (...secrets: string[]) => JSON.stringify(secrets.map((secret) => ({ secret, base: BASE })));

function migrating() {
  const { run, lineage, setStatus } = fakeRun();
  for (const secret of [OLD, TWIN, NEXT]) lineage.setPredecessor(secret, BASE);
  setStatus({ level: RANGE_VERSION, appliedIndex: 4 * REVISION_GAP });
  const write = vi.fn();
  const migration = new AncestorMigration({ write } as never);
  const update = (changes: StatusChanges) => {
    setStatus(changes);
    migration.update(run as never);
  };
  return { write, update };
}

test('missing ancestors are prepended, oldest first, unless the list changes meanwhile', () => {
  const { write, update } = migrating();
  update({ ancestors: listOf(NEXT) });
  expect(write).toHaveBeenCalledExactlyOnceWith(
    [
      { op: 'ASSERT', key: ANCESTORS_KEY, val: listOf(NEXT) },
      { op: 'SET', key: ANCESTORS_KEY, val: listOf(OLD, TWIN, NEXT) },
    ],
    30_000,
  );
});

test('the same list is written once per term', () => {
  const { write, update } = migrating();
  for (const term of [1, 1, 2, 2]) update({ term });
  expect(write).toHaveBeenCalledTimes(2);
});

test.each([
  ['has no quorum', { hasQuorum: false }],
  ['has an older cluster version', { level: RANGE_VERSION - 1 }],
  ['lists an ancestor for each generation', { ancestors: listOf(NEXT), appliedIndex: REVISION_GAP }],
  ['lists all known predecessors', { ancestors: listOf(OLD, TWIN, NEXT) }],
])('nothing is written if the room %s', (_, status) => {
  const { write, update } = migrating();
  update(status);
  expect(write).not.toHaveBeenCalled();
});
