import { expect, it, onTestFinished, vi } from 'vitest';
import { encodeTransaction } from '../../../../src/core/kv/instruction.ts';
import { ItemTable } from '../../../../src/core/kv/item-table.ts';
import { KeyValueMachine } from '../../../../src/core/kv/machine.ts';
import { decodeResult } from '../../../../src/core/kv/transaction.ts';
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
