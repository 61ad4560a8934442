import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { NO_REGISTERS } from '../../../../src/core/abd/register.ts';
import { Registers } from '../../../../src/core/abd/registers.ts';
import { KeyValueMachine } from '../../../../src/core/kv/machine.ts';
import {
  encodeTransaction,
  type Instruction,
  type ValueInstruction,
} from '../../../../src/core/kv/instruction.ts';
import { FIRST_CLUSTER_VERSION, CLUSTER_VERSION } from '../../../../src/core/common/cluster-version.ts';
import { crc32 } from '../../../../src/core/raft/checksum.ts';
import { decodeSnapshotMetadata, encodeSnapshotMetadata } from '../../../../src/core/raft/entry-codec.ts';
import { MAX_SNAPSHOT_BYTES } from '../../../../src/core/raft/log-entry.ts';
import type { Operation, OperationResult } from '../../../../src/core/raft/message.ts';
import { RULES } from '../../../../src/core/raft/rules.ts';
import { encodeEnvelope } from '../../../../src/core/session/envelope.ts';
import { SessionMachine } from '../../../../src/core/session/machine.ts';
import { run } from '../../../sim/run.ts';
import { bytes, configuration, CoreCluster, id, logOf } from '../../../support/core-cluster.ts';
import { captured, restore } from '../../../support/captured.ts';

const LIMIT = 1000;
const FULL = /reached its limit of 1000 bytes\. Delete keys/;

/** A command that makes the state larger by `growth`. */
function growing(growth: number): Operation {
  return { kind: 'command', command: bytes(1), repeatable: false, growth };
}

/** A leads B and C. Each has a state of `stateBytes`. */
function clusterWith(stateBytes: number, rules = RULES): CoreCluster {
  const cluster = new CoreCluster(rules);
  const entries = logOf(configuration('ABC'));
  for (const name of 'ABC') cluster.add(name, { entries }, { maxStateBytes: LIMIT });
  cluster.elect('A');
  for (const name of 'ABC') resize(cluster, name, stateBytes);
  return cluster;
}

function resize(cluster: CoreCluster, name: string, stateBytes: number): void {
  cluster.input(name, { type: 'applied', index: cluster.raft(name).appliedIndex, answers: [], stateBytes });
}

function ask(cluster: CoreCluster, name: string, operation: Operation): OperationResult | undefined {
  const request = cluster.request(name, operation);
  cluster.settle();
  return cluster.node(name).replies.get(request);
}

describe('a state at its size limit', () => {
  it('rejects commands that would grow it, at any node, without appending them to the log', () => {
    const cluster = clusterWith(990);
    const { lastIndex } = cluster.raft('A').log;
    for (const name of 'ABC') {
      const reason = expect.stringMatching(FULL) as string;
      expect(ask(cluster, name, growing(11))).toEqual({ outcome: 'failed', code: 'too-large', reason });
    }
    expect(cluster.raft('A').log.lastIndex).toBe(lastIndex);
  });

  it('accepts commands that fit, commands that shrink it, and membership changes', () => {
    const cluster = clusterWith(990);
    expect(ask(cluster, 'A', growing(10))).toMatchObject({ outcome: 'ok' });
    for (const name of 'AB') resize(cluster, name, 5000);
    expect(ask(cluster, 'A', growing(0))).toMatchObject({ outcome: 'ok' });
    expect(ask(cluster, 'B', growing(-5))).toMatchObject({ outcome: 'ok' });
    expect(ask(cluster, 'A', { kind: 'read' })).toMatchObject({ outcome: 'ok' });
    expect(ask(cluster, 'B', { kind: 'transfer', to: cluster.raft('B').id })).toMatchObject({
      outcome: 'ok',
    });
  });

  it.each<[string, number, Partial<typeof RULES>]>([
    ['a command that', 200, {}],
    ['the uncompressed size of a compressed command that', 1, { uncompressedLength: () => 200 }],
  ])('counts %s is in the log and not applied yet', (_, length, rules) => {
    const cluster = clusterWith(700, { ...RULES, ...rules });
    cluster.isolate('A');
    const command = new Uint8Array(length);
    const add = (): number => cluster.request('A', { kind: 'command', command, repeatable: false });
    const first = add();
    const second = add();
    expect(cluster.node('A').replies.has(first)).toBe(false);
    expect(cluster.node('A').replies.get(second)).toMatchObject({ outcome: 'failed', code: 'too-large' });
  });

  it('rejects a forwarded command as `unknown`, because a duplicate may arrive once there is space', () => {
    const cluster = clusterWith(0);
    resize(cluster, 'A', 1125);
    expect(ask(cluster, 'B', growing(1))).toMatchObject({ outcome: 'unknown', code: 'too-large' });
    resize(cluster, 'A', 1124);
    expect(ask(cluster, 'B', growing(1))).toMatchObject({ outcome: 'ok' });
  });

  it('stays within the limit under faults, while a mutant without the limit is caught', async () => {
    const options = { seed: 7, nodes: null, algorithm: 'raft', mutant: null } as const;
    const { violation, coverage } = await run(options);
    expect(violation).toBeNull();
    expect(coverage.get('no room in the state')).toBeGreaterThan(10);
    const mutant = {
      name: 'no-limit',
      breaks: 'the state has a limit',
      bug: 'the state grows without a limit',
      prepare: ({ options: known }: { options: object }) =>
        Object.assign(known, { maxStateBytes: Number.POSITIVE_INFINITY }),
    };
    expect((await run({ ...options, mutant })).violation?.invariant).toBe(mutant.breaks);
  }, 120_000);
});

describe('a nearly full disk', () => {
  it('accepts only commands that need no space, until space is freed', () => {
    const cluster = clusterWith(0);
    cluster.input('A', { type: 'disk', isShort: true });
    const reason = expect.stringContaining('hardly any space left') as string;
    expect(ask(cluster, 'A', growing(1))).toEqual({ outcome: 'failed', code: 'too-large', reason });
    expect(ask(cluster, 'B', growing(1))).toEqual({ outcome: 'unknown', code: 'too-large', reason });
    expect(ask(cluster, 'A', growing(0))).toMatchObject({ outcome: 'ok' });
    const long = { ...growing(0), command: new Uint8Array(5000) } as Operation;
    expect(ask(cluster, 'A', long)).toMatchObject({ outcome: 'failed' });
    expect(ask(cluster, 'A', { ...long, growth: -5000 } as Operation)).toMatchObject({ outcome: 'ok' });
    cluster.input('A', { type: 'disk', isShort: false });
    expect(ask(cluster, 'A', growing(1))).toMatchObject({ outcome: 'ok' });
  });
});

describe('a member’s registers', () => {
  const tag = { counter: 1, writer: id('A'), operation: 1 };
  const stored = { ...NO_REGISTERS, registers: [{ key: 'a', tag, value: 'x'.repeat(100) }] };
  const options = {
    id: id('A'),
    maxOperations: 9,
    resendTicks: 4,
    maxTransferBytes: 999,
    maxStateBytes: 300,
  };
  const rejectionOf = (registers: Registers, key: string, value: string | null): string | undefined => {
    const operation = { kind: 'write', key, value } as const;
    const [effect] = registers.step([{ type: 'request', request: 1, operation }]);
    return effect?.type === 'reply' && effect.result.outcome === 'failed' ? effect.result.reason : undefined;
  };

  it('reject a write that would exceed their size limit', () => {
    const registers = new Registers(options, stored);
    expect(rejectionOf(registers, 'b', 'x'.repeat(71))).toContain('reached their limit of 300 bytes');
    for (const [key, value] of [
      ['b', 'x'.repeat(70)],
      ['a', 'y'.repeat(100)],
      ['a', null],
    ] as const)
      expect(rejectionOf(new Registers(options, stored), key, value)).toBeUndefined();
  });

  it('reject a write that needs more space on a nearly full disk', () => {
    const registers = new Registers(options, stored);
    registers.step([{ type: 'disk', isShort: true }]);
    expect(rejectionOf(registers, 'b', 'x')).toContain('hardly any space left');
    expect(rejectionOf(registers, 'a', null)).toBeUndefined();
    registers.step([{ type: 'disk', isShort: false }]);
    expect(rejectionOf(registers, 'b', 'x')).toBeUndefined();
  });
});

describe('a snapshot', () => {
  it('of any size can be loaded from the local disk', () => {
    const held = {
      index: 3,
      term: 1,
      timeMs: 0,
      configuration: configuration('A'),
      configurationIndex: 1,
      bytes: 2 * MAX_SNAPSHOT_BYTES,
      checksum: crc32(bytes(1)),
    };
    expect(decodeSnapshotMetadata(encodeSnapshotMetadata(held))).toEqual(held);
  });
});

describe('the size of the key-value state', () => {
  const text = fc.string({ unit: fc.constantFrom('a', 'ü', '€', '🙂'), minLength: 1, maxLength: 4 });
  const instruction: fc.Arbitrary<ValueInstruction> = fc.record({
    op: fc.constantFrom('SET', 'SET', 'SET', 'ASSERT'),
    key: fc.constantFrom('a', 'b', 'ü'),
    val: fc.option(text),
  });

  it('is the same after a restore, and changes as predicted', () => {
    fc.assert(
      fc.property(fc.array(fc.array(instruction, { minLength: 1, maxLength: 3 })), (transactions) => {
        const values = new KeyValueMachine();
        const machine = new SessionMachine(values);
        for (const [at, instructions] of transactions.entries()) {
          const command = encodeTransaction(instructions);
          const envelope = encodeEnvelope({ kind: 'plain', command });
          const before = machine.bytes;
          const growth = machine.growthBy(envelope);
          const keys = [...values.entries()].join();
          machine.apply(envelope, at + 1, 0);
          const isRejected = [...values.entries()].join() === keys && machine.bytes === before;
          if (!isRejected) expect(machine.bytes).toBe(before + growth);
        }
        const snapshot = captured(values, FIRST_CLUSTER_VERSION);
        const copy = new KeyValueMachine();
        restore(copy, snapshot, FIRST_CLUSTER_VERSION);
        expect(copy.bytes).toBe(values.bytes);
        expect(snapshot.length).toBeLessThanOrEqual(values.bytes + 8);
      }),
    );
  });

  it('includes locks and ephemeral keys, and grows by no more than predicted', () => {
    const key = fc.constantFrom('a', 'b', 'ü');
    const id = fc.integer({ min: 2, max: 12 });
    const owner = 1;
    const mode = fc.constantFrom('exclusive' as const, 'shared' as const);
    const any: fc.Arbitrary<Instruction> = fc.oneof(
      instruction,
      fc.record({ op: fc.constant('OWN' as const), key, val: text, owner: fc.constant(owner) }),
      fc.record({
        op: fc.constant('LOCK' as const),
        key,
        owner: fc.constant(owner),
        mode,
        ifAvailable: fc.boolean(),
        steal: fc.boolean(),
      }),
      fc.record({ op: fc.constant('UNLOCK' as const), key, id }),
      fc.constantFrom<Instruction>({ op: 'ELSE', key: '' }, { op: 'DISOWN', key: '', owner }),
    );
    fc.assert(
      fc.property(fc.array(fc.array(any, { minLength: 1, maxLength: 4 })), (transactions) => {
        const machine = new SessionMachine(new KeyValueMachine());
        machine.upgrade(CLUSTER_VERSION, 0);
        machine.apply(encodeEnvelope({ kind: 'open', ttlMs: 1000 }), owner, 0);
        for (const [at, instructions] of transactions.entries()) {
          const envelope = encodeEnvelope({ kind: 'plain', command: encodeTransaction(instructions) });
          const most = Math.max(machine.bytes, machine.bytes + machine.growthBy(envelope));
          machine.apply(envelope, at + 2, 0);
          expect(machine.bytes).toBeLessThanOrEqual(most);
        }
        const copy = new SessionMachine(new KeyValueMachine());
        copy.restore(machine.snapshot());
        expect(copy.bytes).toBe(machine.bytes);
        const disown = encodeTransaction([{ op: 'DISOWN', key: '', owner }]);
        copy.apply(encodeEnvelope({ kind: 'plain', command: disown }), 100, 0);
        const keys = copy.growthBy(
          encodeEnvelope({
            kind: 'plain',
            command: encodeTransaction(['a', 'b', 'ü'].map((name) => ({ op: 'SET', key: name, val: null }))),
          }),
        );
        expect(copy.bytes + keys).toBe(0);
      }),
    );
  });
});
