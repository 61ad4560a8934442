import fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { concatenate, encodeText, Writer } from '../../../../src/core/common/bytes.ts';
import { CLUSTER_VERSION } from '../../../../src/core/common/cluster-version.ts';
import { encodeTransaction, type Instruction } from '../../../../src/core/kv/instruction.ts';
import { ItemTable } from '../../../../src/core/kv/item-table.ts';
import { KeyValueMachine } from '../../../../src/core/kv/machine.ts';
import { MAX_PACKED_BYTES } from '../../../../src/core/kv/record-block.ts';
import { decodeResult, shortened, type MachineResult } from '../../../../src/core/kv/transaction.ts';
import { entryAt } from '../../../support/entry-context.ts';

/** The table gives a value of this size a buffer of its own. */
const LARGE = 'ü'.repeat(MAX_PACKED_BYTES);

function set(key: string, val: string | null): Instruction {
  return { op: 'SET', key, val };
}

function apply(machine: KeyValueMachine, instructions: Instruction[], revision = 1): MachineResult {
  return decodeResult(machine.apply(encodeTransaction(instructions), entryAt(revision)));
}

function snapshotOf(machine: KeyValueMachine): Uint8Array {
  return concatenate([...machine.capture(new Writer(), CLUSTER_VERSION, 64 * 1024)]);
}

describe('a transaction’s values', () => {
  it('are passed to the table as views of the command’s bytes, to avoid re-encoding', () => {
    const stored = vi.spyOn(ItemTable.prototype, 'set');
    onTestFinished(() => stored.mockRestore());
    const command = encodeTransaction([
      { op: 'ASSERT', key: 'a', val: null },
      set('a', 'grün'),
      set('b', '2'),
    ]);
    new KeyValueMachine().apply(command, entryAt(1));
    const values = stored.mock.calls.map(([, { value }]) => value as Uint8Array);
    expect(values).toEqual([encodeText('grün'), encodeText('2')]);
    for (const { buffer } of values) expect(buffer).toBe(command.buffer);
  });

  it('are copied, so that the state does not keep the command alive', () => {
    const machine = new KeyValueMachine();
    const command = encodeTransaction([set('small', 'grün'), set('large', LARGE)]);
    machine.apply(command, entryAt(1));
    const snapshot = snapshotOf(machine);
    command.fill(0);
    expect([machine.get('small'), machine.get('large')]).toEqual(['grün', LARGE]);
    expect(machine.changesFrom(1)?.map(({ value }) => value)).toEqual(['grün', LARGE]);
    expect(snapshotOf(machine)).toEqual(snapshot);
  });

  it('are compared as strings by its later conditions', () => {
    const machine = new KeyValueMachine();
    const write = set('a', '{"x":"ü","y":2}');
    const isSame: Instruction = { op: 'ASSERT_JSON', key: 'a', val: '{"y":2,"x":"ü"}' };
    expect(apply(machine, [write, isSame])).toEqual({ applied: true });
    expect(apply(machine, [set('a', '\ufeffgrün'), { op: 'ASSERT', key: 'a', val: 'grün' }], 2)).toEqual({
      applied: false,
      key: 'a',
      expected: 'grün',
      actual: '\ufeffgrün',
    });
  });

  it('change a key once, however often it is set', () => {
    const machine = new KeyValueMachine();
    apply(machine, [set('a', '1'), set('a', '2')]);
    expect(machine.item('a')).toMatchObject({ value: '2', version: 1 });
    expect(machine.changesFrom(1)).toEqual([{ revision: 1, key: 'a', value: '2', previous: null }]);
  });

  it.each<[string, Instruction[]]>([
    ['and follows a valid one', [set('a', '1'), set('b', '2')]],
    ['and is in a branch that does not run', [set('a', '1'), { op: 'ELSE', key: '' }, set('b', '2')]],
  ])('change nothing if one is not UTF-8 %s', (_where, instructions) => {
    const machine = new KeyValueMachine();
    const command = encodeTransaction(instructions).with(-1, 0xff);
    const result = decodeResult(machine.apply(command, entryAt(1)));
    expect(result).toEqual({ applied: false, malformed: 'a text is not UTF-8' });
    expect(machine.size).toBe(0);
  });

  it('give the same results and the same snapshot as strings do', () => {
    const key = fc.constantFrom('a', 'ab', 'ü');
    const text = fc.constantFrom('', '1', '1.0', '\ufeff1', '"🙂"', LARGE);
    const instruction: fc.Arbitrary<Instruction> = fc.oneof(
      { weight: 5, arbitrary: fc.record({ op: fc.constant('SET'), key, val: fc.option(text) }) },
      fc.record({ op: fc.constant('ASSERT'), key, val: fc.option(text) }),
      fc.record({ op: fc.constant('ASSERT_JSON'), key, val: text }),
      fc.record({ op: fc.constant('ASSERT_VERSION'), key, version: fc.nat(2) }),
      fc.record({ op: fc.constant('OWN'), key, val: text, owner: fc.constant(7) }),
      fc.record({ op: fc.constant('DELETE_PREFIX'), key }),
      fc.constant<Instruction>({ op: 'ELSE', key: '' }),
    );
    fc.assert(
      fc.property(fc.array(fc.array(instruction, { maxLength: 6 })), (transactions) => {
        const withBytes = new KeyValueMachine();
        const withStrings = new KeyValueMachine();
        for (const [at, transaction] of transactions.entries()) {
          const expected = shortened(withStrings.transact(transaction, entryAt(at + 1)));
          expect(apply(withBytes, transaction, at + 1)).toEqual(expected);
        }
        expect(snapshotOf(withBytes)).toEqual(snapshotOf(withStrings));
      }),
    );
  });
});
