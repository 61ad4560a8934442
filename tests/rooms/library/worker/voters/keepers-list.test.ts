import { describe, expect, it } from 'vitest';
import { RANGE_VERSION } from '../../../../../src/core/common/cluster-version.ts';
import { encodeTransaction } from '../../../../../src/core/kv/instruction.ts';
import { KEEPERS_KEY } from '../../../../../src/rooms/library/contract/room-keys.ts';
import { encodeEnvelope } from '../../../../../src/core/session/envelope.ts';
import { Keepers } from '../../../../../src/rooms/library/worker/voters/keepers.ts';
import { id } from '../../../../support/core-cluster.ts';
import { ids, VotingNode } from '../../../../support/voting-node.ts';

function rig(listed: string, node = new VotingNode('ABC', 'D')) {
  const { clock, raft, roster, request } = node;
  const values = { get: () => ids(listed).join(' ') || null };
  raft.versions.history = [{ index: 1, level: RANGE_VERSION }];
  return { node, keepers: new Keepers({ clock, raft, roster, request, values }) };
}

describe('the keeper list', () => {
  it('has all members in the browser of a tab with the option', () => {
    const { node, keepers } = rig('');
    node.announce('B', { isKeeper: true, stored: ids('BD') });
    expect(keepers.list()).toEqual(ids('BD'));
  });

  it('keeps a closed member, but not a removed one', () => {
    const { node, keepers } = rig('BX');
    node.roster.onGoodbye(id('B'), 'page');
    expect(keepers.list()).toEqual(ids('B'));
  });

  it('drops the closed members of a leaving browser before the leaving one', () => {
    const { node, keepers } = rig('AB');
    node.announce('A', { wish: 'leave', stored: ids('AB') });
    node.roster.onGoodbye(id('B'), null);
    expect(keepers.list()).toEqual(ids('A'));
    expect(keepers.listsStaleCopy).toBe(true);
  });

  it('keeps all members of a browser in which another tab stays', () => {
    const { node, keepers } = rig('ABC');
    node.announce('A', { wish: 'leave', stored: ids('ABC'), closed: ids('B') });
    expect(keepers.list()).toEqual(ids('ABC'));
    expect(keepers.listsStaleCopy).toBe(false);
  });

  it.each(['', 'AX'])('"%s" has no stale member of this browser', (listed) => {
    expect(rig(listed).keepers.listsStaleCopy).toBe(false);
  });

  it.each([
    ['B', id('B')],
    ['', null],
  ])('is changed to "%s" by a conditional write', (remaining, val) => {
    const { node, keepers } = rig(`${remaining}X`);
    keepers.store();
    const transaction = encodeTransaction([
      { op: 'ASSERT', key: KEEPERS_KEY, val: ids(`${remaining}X`).join(' ') },
      { op: 'SET', key: KEEPERS_KEY, val },
    ]);
    const command = encodeEnvelope({ kind: 'plain', command: transaction });
    expect(node.operations).toEqual([{ kind: 'command', command, repeatable: true }]);
    expect(node.requests[0]?.timeout).toBe(2000);
  });

  it('can be written again immediately after a success', () => {
    const { node, keepers } = rig('X');
    keepers.store();
    node.answer('ok');
    node.clock.advance(0);
    keepers.store();
    expect(node.requests).toHaveLength(2);
  });

  it('is not written while the cluster version would show it to apps', () => {
    const { node, keepers } = rig('X');
    node.raft.versions.history = [{ index: 1, level: RANGE_VERSION - 1 }];
    keepers.store();
    expect(node.operations).toEqual([]);
  });
});

it('a room without keepers has the usual limit for absent learners', () => {
  expect(rig('').keepers.allowedAbsenceTicks(3600)).toBe(3600);
});
