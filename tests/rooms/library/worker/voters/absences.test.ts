import { expect, it } from 'vitest';
import { CLUSTER_VERSION, RANGE_VERSION } from '../../../../../src/core/common/cluster-version.ts';
import type { MemberId } from '../../../../../src/core/common/ids.ts';
import { KeyValueMachine } from '../../../../../src/core/kv/machine.ts';
import type { Payload } from '../../../../../src/core/raft/log-entry.ts';
import { decodeEnvelope } from '../../../../../src/core/session/envelope.ts';
import { Absences } from '../../../../../src/rooms/library/worker/voters/absences.ts';
import { id } from '../../../../support/core-cluster.ts';
import { ids, VotingNode } from '../../../../support/voting-node.ts';

class Rig extends VotingNode {
  readonly values = new KeyValueMachine();
  readonly absences = new Absences({ ...this.#parts(), clusterId: 'room' });

  constructor(version = CLUSTER_VERSION) {
    super('A', 'B');
    this.raft.versions.history = [{ index: 1, level: version }];
  }

  #parts(): Pick<Rig, 'clock' | 'raft' | 'values' | 'roster' | 'request'> {
    const { clock, raft, values, roster, request } = this;
    return { clock, raft, values, roster, request };
  }

  appendPayload(payload: Payload | null): void {
    const { log, term } = this.raft;
    log.append({ index: log.lastIndex + 1, term, payload: payload ?? expect.unreachable() });
  }

  /** Appends the command of a request, by default the latest one. */
  appendRequested(operation = this.operations.at(-1)): void {
    this.appendPayload(operation?.kind === 'command' ? { ...operation, timeMs: 0 } : null);
  }

  /** Applies the log. As within a turn, `appliedIndex` stays behind. */
  apply(): void {
    const { raft, values } = this;
    for (const { index, payload } of raft.log.range(values.revision + 1, raft.log.lastIndex)) {
      const envelope = payload.kind === 'command' ? decodeEnvelope(payload.command) : null;
      const at = { clusterVersion: CLUSTER_VERSION, revision: index, hasSession: () => false };
      if (envelope?.kind === 'plain') values.apply(envelope.command, at);
    }
  }

  evict(members: readonly MemberId[]): void {
    this.appendPayload(this.absences.entryFor(members));
  }

  get listed(): string {
    return Array.from('XYZ')
      .filter((name) => this.absences.has(id(name)))
      .join('');
  }
}

it('absences count and accumulate before they are applied', () => {
  const rig = new Rig();
  rig.evict(ids('X'));
  expect(rig.absences.isEmpty).toBe(false);
  rig.evict(ids('Y'));
  rig.apply();
  expect(rig.listed).toBe('XY');
});

it('an applied absence is not counted twice, and its end counts before it is applied', () => {
  const rig = new Rig();
  rig.evict(ids('X'));
  rig.apply();
  rig.announce('B', { stored: ids('BX') });
  rig.absences.review();
  rig.appendRequested();
  expect([rig.absences.isEmpty, rig.listed]).toEqual([true, 'X']);
  rig.apply();
  expect([rig.absences.isEmpty, rig.listed]).toEqual([true, '']);
});

it('a delayed request does not drop a later absence, and is made again', async () => {
  const rig = new Rig();
  rig.evict(ids('X'));
  rig.apply();
  rig.announce('B', { stored: ids('BX') });
  rig.absences.review();
  rig.evict(ids('Y'));
  rig.appendRequested();
  expect(rig.absences.isEmpty).toBe(false);
  rig.apply();
  rig.absences.onTurn();
  expect([rig.listed, rig.requests.length]).toEqual(['XY', 1]);
  rig.answer('ok');
  await rig.pass(10);
  rig.appendRequested();
  rig.apply();
  expect(rig.listed).toBe('Y');
});

it('a request that was applied in vain is not evaluated again', async () => {
  const rig = new Rig();
  rig.evict(ids('X'));
  rig.apply();
  rig.announce('B', { stored: ids('BX') });
  rig.absences.review();
  rig.evict(ids('Y'));
  rig.commit();
  rig.appendRequested();
  rig.apply();
  rig.announce('B', { stored: ids('BY') });
  rig.answer('ok');
  await rig.pass(10);
  rig.appendRequested();
  rig.apply();
  expect([rig.listed, rig.absences.isEmpty]).toEqual(['X', false]);
});

it('a failed request is repeated after a second', async () => {
  const rig = new Rig();
  rig.announce('B', { stored: ids('BX') });
  rig.evict(ids('X'));
  rig.apply();
  rig.absences.onTurn();
  rig.answer('unknown');
  await rig.pass(990);
  expect(rig.requests).toHaveLength(1);
  await rig.pass(10);
  expect(rig.requests).toHaveLength(2);
});

it('a browser has returned only once its new member is committed', () => {
  const rig = new Rig();
  rig.evict(ids('X'));
  rig.apply();
  rig.announce('C', { stored: ids('CX') });
  rig.reconfigure('A', 'BC');
  rig.absences.review();
  expect(rig.requests).toEqual([]);
  rig.commit();
  rig.absences.review();
  expect(rig.requests).toHaveLength(1);
});

it('a member stays listed while only its removal is uncommitted', () => {
  const rig = new Rig();
  rig.evict(ids('B'));
  rig.commit();
  rig.apply();
  rig.reconfigure('A');
  rig.absences.review();
  expect([rig.absences.has(id('B')), rig.requests]).toEqual([true, []]);
});

it.each([
  [100, true],
  [101, false],
  [300, false],
])('of %i absent members, the return of all is noticed: %s', (count, isNoticed) => {
  const rig = new Rig();
  const members = Array.from({ length: count }, (_, at) => id(`M${at}-`));
  // A new leader repeats a removal that was not committed.
  for (const member of [...members, ...members]) {
    rig.evict([member]);
    rig.apply();
  }
  expect(members.filter((member) => rig.absences.has(member)).length).toBeLessThanOrEqual(100);
  rig.announce('B', { stored: members });
  rig.absences.review();
  rig.appendRequested();
  expect(rig.absences.isEmpty).toBe(isNoticed);
});

it('nothing is recorded while the cluster version would expose the key to apps', () => {
  expect(new Rig(RANGE_VERSION - 1).absences.entryFor(ids('X'))).toBeNull();
});
