import { expect, it } from 'vitest';
import { encodeTransaction, type Instruction } from '../../../../src/core/kv/instruction.ts';
import { encodeEnvelope } from '../../../../src/core/session/envelope.ts';
import type { LogEntryView } from '../../../../src/lab/model/api.ts';
import { fitLabel, labelsOf } from '../../../../src/lab/common/entry-label.ts';
import { briefEntry } from '../../../../src/lab/node/brief-entries.ts';
import { describeEntry } from '../../../../src/lab/node/log-view.ts';

const set = (key: string, val: string | null): Instruction => ({ op: 'SET', key, val });

function viewOf(instructions: Instruction[], describe: typeof describeEntry = briefEntry): LogEntryView {
  const command = encodeEnvelope({ kind: 'plain', command: encodeTransaction(instructions) });
  return describe({ index: 5, term: 2, payload: { kind: 'command', command, timeMs: 0 } });
}

it.each<[string, Instruction[]]>([
  ['x=1', [set('x', '1')]],
  ['del x', [set('x', null)]],
  ['x=2', [{ op: 'ASSERT', key: 'x', val: '1' }, set('x', '2')]],
  ['x=1,…', [set('x', '1'), set('y', '2'), set('z', '3')]],
  ['greeting=The quick brown fox', [set('greeting', 'The quick brown fox')]],
  ['…aaaaaaausers/42=true', [set('users/42'.padStart(200, 'a'), 'true')]],
  ['x=abcdefghijkabcdefghijkabcdef…', [set('x', 'abcdefghijk'.repeat(100))]],
  [`x=${'😀'.repeat(14)}…`, [set('x', '😀'.repeat(50))]],
  ['del a/*', [{ op: 'DELETE_PREFIX', key: 'a/' }]],
  ['unlock door', [{ op: 'UNLOCK', key: 'door', id: 3 }]],
])('a write is labelled %s in both its brief and its full form', (text, instructions) => {
  for (const describe of [briefEntry, describeEntry])
    expect(labelsOf([viewOf(instructions, describe)])(5, 2)).toEqual({ kind: 'write', text });
});

it('a no-op and a transaction that changes nothing are labelled internal', () => {
  const noop = briefEntry({ index: 4, term: 2, payload: { kind: 'noop' } });
  const labelOf = labelsOf([noop, viewOf([{ op: 'ASSERT', key: 'x', val: null }])]);
  expect([labelOf(4, 2).kind, labelOf(5, 2).kind]).toEqual(['internal', 'internal']);
});

it('a brief entry stays short, and a long command is not decoded', () => {
  const many = Array.from({ length: 50 }, () => set('k'.repeat(100), 'v'.repeat(100)));
  expect(JSON.stringify(viewOf(many)).length).toBeLessThan(300);
  expect(labelsOf([viewOf([set('x', 'v'.repeat(20_000))])])(5, 2).kind).toBe('unknown');
});

it.each([
  ['colour=red', 'colour=red'],
  ['settings/colour=1', '…/colour=1'],
  ['settings/colour=turquoise', '…our=turq…'],
  ['x=dark turquoise', 'x=dark tu…'],
  ['lock the-printer', 'lock the-…'],
  ['😀😀😀😀😀=1', '…😀😀😀=1'],
])('the label %s is shortened to at most ten characters as %s', (label, fitted) => {
  expect(fitLabel(label, 10)).toBe(fitted);
});
