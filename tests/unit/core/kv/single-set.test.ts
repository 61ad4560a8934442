import fc from 'fast-check';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Writer } from '../../../../src/core/common/bytes.ts';
import { CLUSTER_VERSION, FIRST_CLUSTER_VERSION } from '../../../../src/core/common/cluster-version.ts';
import {
  encodeCondition,
  encodeFenced,
  encodeTransaction,
  type Instruction,
} from '../../../../src/core/kv/instruction.ts';
import { ItemTable } from '../../../../src/core/kv/item-table.ts';
import { KeyValueMachine } from '../../../../src/core/kv/machine.ts';
import { ACTIONS_VERSION_KEY } from '../../../../src/core/kv/reserved.ts';
import { decodeResult } from '../../../../src/core/kv/transaction.ts';
import { ChunkedRestoring } from '../../../../src/core/session/restoring.ts';
import { entryAt } from '../../../support/entry-context.ts';

it('a single SET passes the command’s bytes to the table without re-encoding the value', () => {
  const set = vi.spyOn(ItemTable.prototype, 'set');
  onTestFinished(() => set.mockRestore());
  new KeyValueMachine().apply(encodeTransaction([{ op: 'SET', key: 'key', val: 'grün' }]), entryAt(1));
  expect(set.mock.calls.map(([key, { value }]) => [key, value])).toEqual([
    ['key', new TextEncoder().encode('grün')],
  ]);
});

it.each([
  ['is not UTF-8', [1, 1, 1, 107, 1, 1, 0xff]],
  ['has trailing bytes', [1, 1, 1, 107, 1, 1, 118, 0]],
])('a single SET that %s changes nothing', (_, command) => {
  const machine = new KeyValueMachine();
  const result = decodeResult(machine.apply(Uint8Array.from(command), entryAt(1)));
  expect([result, machine.size]).toEqual([{ applied: false, malformed: expect.any(String) as string }, 0]);
});

it('an idle listener is not notified, and gets the old and new values once it is active', () => {
  const machine = new KeyValueMachine();
  const listener = { isIdle: true, onSet: vi.fn(), onRestored: vi.fn() };
  machine.listener = listener;
  machine.apply(encodeTransaction([{ op: 'SET', key: 'key', val: 'grün' }]), entryAt(1));
  listener.isIdle = false;
  machine.apply(encodeTransaction([{ op: 'SET', key: 'key', val: 'blau!' }]), entryAt(2));
  expect(listener.onSet.mock.calls).toEqual([['key', 'blau!', 'grün', { value: 0, previous: 0 }]]);
});

const fenceAt = (val: string | null) => encodeCondition({ op: 'ASSERT', key: ACTIONS_VERSION_KEY, val });

function createMachine(): KeyValueMachine {
  const machine = new KeyValueMachine();
  machine.upgrade(FIRST_CLUSTER_VERSION, CLUSTER_VERSION, 1);
  return machine;
}

it('a true fence is skipped without a look-up', () => {
  const machine = createMachine();
  const set: Instruction = { op: 'SET', key: 'key', val: 'a' };
  machine.apply(encodeTransaction([set]), entryAt(2));
  const get = vi.spyOn(ItemTable.prototype, 'get');
  onTestFinished(() => get.mockRestore());
  machine.apply(encodeFenced([set], fenceAt(null)), entryAt(3));
  machine.apply(encodeFenced([set, set], fenceAt(null)), entryAt(4));
  expect(get).not.toHaveBeenCalled();
  expect(machine.item('key')).toMatchObject({ version: 3 });
});

it('a fence after an empty transaction is malformed', () => {
  const result = createMachine().apply(Uint8Array.of(0, ...fenceAt(null)), entryAt(2));
  expect(decodeResult(result)).toHaveProperty('malformed');
});

it('skipping a fence gives the same results as evaluating it, also after a snapshot', () => {
  const value = fc.constantFrom(null, '1', '2');
  const key = fc.constantFrom('key', ACTIONS_VERSION_KEY);
  const instruction = fc.record({ op: fc.constantFrom('SET', 'SET', 'ASSERT'), key, val: value });
  const step = fc.record({
    version: value,
    instructions: fc.array(instruction, { maxLength: 2 }),
    arrivesInSnapshot: fc.boolean(),
  });
  fc.assert(
    fc.property(fc.array(step, { minLength: 10 }), (steps) => {
      const fast = createMachine();
      const plain = createMachine();
      for (const [at, { version, instructions, arrivesInSnapshot }] of steps.entries()) {
        const fence = { op: 'ASSERT', key: ACTIONS_VERSION_KEY, val: version } as const;
        const expected = plain.transact([fence, ...instructions], entryAt(at + 2));
        if (arrivesInSnapshot) {
          const restoring = new ChunkedRestoring(() => fast.restoring(CLUSTER_VERSION));
          for (const chunk of plain.capture(new Writer(), CLUSTER_VERSION, 1000)) restoring.add(chunk);
          restoring.finish();
          continue;
        }
        const result = fast.apply(encodeFenced(instructions, fenceAt(version)), entryAt(at + 2));
        expect([decodeResult(result), [...fast.entries()]]).toEqual([expected, [...plain.entries()]]);
      }
    }),
  );
});
