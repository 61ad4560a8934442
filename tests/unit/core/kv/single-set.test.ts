import { expect, it, onTestFinished, vi } from 'vitest';
import { encodeTransaction } from '../../../../src/core/kv/instruction.ts';
import { ItemTable } from '../../../../src/core/kv/item-table.ts';
import { KeyValueMachine } from '../../../../src/core/kv/machine.ts';
import { entryAt } from '../../../support/entry-context.ts';

it('a single SET gives the table the bytes of its command, so that the value is not encoded again', () => {
  const set = vi.spyOn(ItemTable.prototype, 'set');
  onTestFinished(() => set.mockRestore());
  new KeyValueMachine().apply(encodeTransaction([{ op: 'SET', key: 'key', val: 'grün' }]), entryAt(1));
  expect(set.mock.calls.map(([key, , utf8]) => [key, new TextDecoder().decode(utf8)])).toEqual([
    ['key', 'grün'],
  ]);
});
