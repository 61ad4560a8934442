import { expect, it, vi } from 'vitest';
import { Siblings } from '../../../../../src/rooms/library/worker/voters/siblings.ts';
import { memberLock } from '../../../../../src/node/platform/claim.ts';
import { id } from '../../../../support/core-cluster.ts';
import { GuardedNode } from '../../../../support/marked-log.ts';

/** The node A follows a leader. Its browser runs the members of `running`. With `read`, other locks are free. */
function rig(running: string, read?: { outcome: string }) {
  const { raft, clock } = new GuardedNode('A', []);
  const history = { term: 1, commitIndex: 1, lastIndex: 1, lastTerm: 1, lastWrite: 1, marks: [] };
  const stored = Array.from(running, (name) => id(name));
  const held = stored.map((member) => memberLock('cluster', member));
  const tried: string[] = [];
  const absent = new Set<string>();
  const acquireLock = (name: string) => {
    tried.push(name);
    return Promise.resolve(read ? () => undefined : null);
  };
  const remove = vi.fn(() => stored.pop());
  raft.leader = id('C');
  const siblings = new Siblings({
    raft,
    clusterId: 'cluster',
    platform: { clock, queryLocks: () => Promise.resolve({ held }), acquireLock },
    copies: {
      list: () => Promise.resolve([...stored]),
      read: () => Promise.resolve({ history }),
      delete: remove,
    },
    history,
    absences: { has: (member: string) => absent.has(member) },
    driver: { request: (_: object, _ms: number, done: (result?: object) => void) => done(read) },
    pinger: { typicalMs: () => 0, isReachable: () => true },
    onChange: () => undefined,
  } as never);
  const pass = async (ms: number): Promise<void> => {
    for (let left = ms; left >= 0; left -= 100) {
      clock.advance(100);
      await new Promise(setImmediate);
    }
  };
  return { raft, clock, siblings, stored, absent, tried, remove, pass };
}

it('a node watches its browser’s members until all of them are connected', async () => {
  const { raft, clock, pass } = rig('AB');
  await pass(1000);
  expect(clock.pendingTimers).toBe(1);
  raft.membership.linked = [id('B')];
  await pass(3000);
  expect(clock.pendingTimers).toBe(0);
});

it('a node gives a new member time to start before treating it as removed', async () => {
  const { siblings, stored, tried, pass } = rig('A');
  await pass(100);
  stored.push(id('N'));
  siblings.refresh();
  await pass(4500);
  expect(tried).toEqual([]);
  await pass(4000);
  expect(tried).toEqual([memberLock('cluster', id('N'))]);
});

it('a node deletes a removed member’s replica only after a linearizable read has succeeded', async () => {
  const read = { outcome: 'failed' };
  const { siblings, stored, remove, pass } = rig('A', read);
  await pass(100);
  stored.push(id('N'));
  siblings.refresh();
  await pass(20_000);
  expect(remove).not.toHaveBeenCalled();
  read.outcome = 'ok';
  await pass(20_000);
  expect(remove.mock.calls).toEqual([[id('N')]]);
});

it('a node keeps a removed member’s replica while the room lists that member as absent', async () => {
  const { siblings, stored, absent, remove, pass } = rig('A', { outcome: 'ok' });
  await pass(100);
  stored.push(id('N'));
  absent.add(id('N'));
  siblings.refresh();
  await pass(20_000);
  expect(remove).not.toHaveBeenCalled();
  absent.clear();
  await pass(20_000);
  expect(remove.mock.calls).toEqual([[id('N')]]);
});
