import { describe, expect, it, vi } from 'vitest';
import { storedConfigurations } from '../../../../../src/core/raft/state.ts';
import { Adoption } from '../../../../../src/rooms/library/worker/copies/adoption.ts';
import type { LogCopy } from '../../../../../src/rooms/library/worker/copies/log-copy.ts';
import { StoredCopies } from '../../../../../src/rooms/library/worker/copies/stored-copies.ts';
import { createState } from '../../../../../src/node/replica/replica.ts';
import { StorageError } from '../../../../../src/node/storage/storage.ts';
import { MemoryStorage } from '../../../../../src/node/storage/memory.ts';
import { snapshotAt } from '../../../../contracts/storage-suite.ts';
import { id } from '../../../../support/core-cluster.ts';
import { settled } from '../../../../support/held-storage.ts';
import { GuardedNode, markedLog, type Step } from '../../../../support/marked-log.ts';

const ADOPTED: readonly Step[] = [[4, 8], 'write'];

/** A fetched copy whose entries all follow an empty snapshot. */
function copyWith(steps: readonly Step[]): LogCopy {
  const log = markedLog(steps);
  const metadata = { ...snapshotAt(0, 0).metadata, ...storedConfigurations(log)[0], index: 0 };
  return { ...log, snapshot: { metadata, data: createState().machine.snapshot() } };
}

function browser() {
  const disks = new Map<string, MemoryStorage>();
  const state = { isFull: false };
  const platform = {
    listMembers: () => Promise.resolve([...disks.keys()]),
    acquireLock: (name: string) => Promise.resolve(name.endsWith(id('A')) ? null : () => undefined),
    deleteMember: ({ memberId }: { memberId: string }) => Promise.resolve(disks.delete(memberId)),
    openMember: ({ memberId }: { memberId: string }) => {
      const disk = disks.get(memberId) ?? new MemoryStorage();
      disks.set(memberId, Object.assign(disk, { close: () => Promise.resolve() }));
      if (state.isFull) disk.write = () => Promise.reject(new Error('No space.'));
      return Promise.resolve(disk);
    },
  };
  disks.set(id('A'), new MemoryStorage());
  const stored = new StoredCopies(platform as never, 'cluster', 'indexeddb');
  const adoptionOf = ({ guard }: GuardedNode) => new Adoption(guard, stored, copyWith(ADOPTED));
  return { disks, state, stored, adoptionOf };
}

describe('adopting another replica', () => {
  it('keeps voter identities only if the remaining voters could not elect a leader', () => {
    const { adoptionOf } = browser();
    const node = new GuardedNode('A', [[3, 7]]);
    const both = [id('A'), id('B')];
    expect(adoptionOf(node).neededVoters([id('A')])).toEqual([]);
    expect(adoptionOf(node).neededVoters(both)).toEqual(both);
    node.meet('b', 'B', [[3, 7]]);
    expect(adoptionOf(node).neededVoters([id('A')])).toEqual(both);
    node.meet('its twin', 'B', ADOPTED);
    expect(adoptionOf(node).neededVoters(both)).toEqual([]);
  });

  it.each([
    [3, 4],
    [6, 6],
  ])('prevents a retained voter in term %i from voting in any term up to %i', async (own, term) => {
    const { disks, adoptionOf } = browser();
    const node = new GuardedNode('A', [[own, 7, 'AB']]);
    const adoption = adoptionOf(node);
    await adoption.replaceOwn(id('A'), id('N'));
    expect((await disks.get(id('A'))?.load())?.hardState).toEqual({
      term,
      votedFor: id('A'),
      commitIndex: 5,
    });
    expect(await disks.get(id('N'))?.load()).toEqual(copyWith(ADOPTED));
  });

  it('finds the closed replicas of the abandoned side', async () => {
    const { stored, adoptionOf } = browser();
    await stored.create(id('D'), copyWith([[3, 7], 'write']));
    await stored.create(id('E'), copyWith([]));
    const parted: string[] = [];
    await stored.forEachDiverged(adoptionOf(new GuardedNode('A', [])).adopted.history, (member) =>
      Promise.resolve(void parted.push(member)),
    );
    expect(parted).toEqual([id('D')]);
  });

  it('frees the new member’s space before reporting that a retained voter’s replica does not fit', async () => {
    const { disks, stored, adoptionOf } = browser();
    vi.spyOn(stored, 'replace').mockRejectedValue(new Error('No space.'));
    vi.spyOn(stored, 'delete').mockImplementation(async (member) => {
      await settled();
      disks.delete(member);
    });
    const adoption = adoptionOf(new GuardedNode('A', [[3, 7, 'AB']]));
    await expect(adoption.replaceOwn(id('A'), id('N'))).rejects.toThrow('No space.');
    expect([...disks.keys()]).toEqual([id('A')]);
  });

  it('changes nothing on a full disk', async () => {
    const { disks, state, adoptionOf } = browser();
    state.isFull = true;
    await expect(adoptionOf(new GuardedNode('A', [])).replaceOwn(id('A'), id('N'))).rejects.toThrow(
      'No space.',
    );
    expect([...disks.keys()]).toEqual([id('A')]);
  });
});

it.each([
  ['deleted', 'deleted'],
  ['corrupt', 'unreadable'],
] as const)('a closed replica whose store is %s is classified as %s', async (kind, result) => {
  const platform = { openMember: () => Promise.reject(new StorageError(kind, 'It cannot be opened.')) };
  const stored = new StoredCopies(platform as never, 'cluster', 'indexeddb');
  expect(await stored.readIfIntact(id('D'))).toBe(result);
});
