import { expect, test } from 'vitest';
import type { Instruction } from '../../../../src/core/kv/instruction.ts';
import { labelsOf } from '../../../../src/lab/common/entry-label.ts';
import { contentOf } from '../../../../src/lab/node/restored.ts';
import { detailOf } from '../../../../src/lab/node/detail.ts';
import { entriesIn } from '../../../../src/lab/node/log-view.ts';
import { KnownEntries } from '../../../../src/lab/real/tabs/known-entries.ts';
import type { Act } from '../../../../src/sim/steered/script.ts';
import { HEAL, isolate, Played, SETTLE_MS, write } from './played.ts';

const set = (key: string, val: string | null): Instruction => ({ op: 'SET', key, val });
const assert = (key: string, val: string | null): Instruction => ({ op: 'ASSERT', key, val });
const transact = (...instructions: Instruction[]): Act => ['write', 'A', instructions, 60_000] as Act;
const REFUSED_SWAP = transact(assert('x', 'nope'), set('x', 'stolen'));

async function afterFirstWrite(): Promise<Played> {
  const played = await Played.start();
  await played.play(write('x', '1'), SETTLE_MS);
  return played;
}

function changedNothing(played: Played, name: string, index: number): boolean {
  const { raft, values } = played.node(name);
  return entriesIn(raft, values, index, index)[0]?.changedNothing === true;
}

test.each<[string, Act, boolean]>([
  ['a refused swap', REFUSED_SWAP, true],
  ['a refused deletion', transact(assert('x', null), set('x', null)), true],
  [
    'a transaction whose last condition fails',
    transact(set('y', '1'), assert('y', '2'), set('z', '1')),
    true,
  ],
  ['the deletion of a missing key', write('y', null), true],
  ['a successful swap', transact(assert('x', '1'), set('x', '2')), false],
  ['a write of the same value', write('x', '1'), false],
  ['a write next to the deletion of a missing key', transact(set('y', null), set('x', '2')), false],
  ['a transaction that only checks', transact(assert('x', '1')), false],
])('a follower and the simulated view tell whether %s changed nothing', async (_, act, expected) => {
  const played = await afterFirstWrite();
  await played.play(act, SETTLE_MS);
  const { lastIndex, lastTerm } = played.node('B').raft.log;
  // A later write of the same key must not be mistaken for the entry's effect.
  await played.play(write('x', 'later'), SETTLE_MS);
  expect(changedNothing(played, 'B', lastIndex)).toBe(expected);
  const label = labelsOf(played.view.picture().live.entries)(lastIndex, lastTerm);
  expect(label.changedNothing === true).toBe(expected);
});

test('a restarted node still knows which entries changed nothing', async () => {
  const played = await afterFirstWrite();
  await played.play(REFUSED_SWAP, SETTLE_MS, ['crash', 'B'], ['restart', 'B'], 2 * SETTLE_MS);
  const { lastIndex } = played.node('B').raft.log;
  expect([lastIndex - 1, lastIndex].map((index) => changedNothing(played, 'B', index))).toEqual([
    false,
    true,
  ]);
});

test('a page learns the effect of an entry that it saw before the commit, even if another member lags', async () => {
  const played = await afterFirstWrite();
  const page = new KnownEntries();
  const labels = (): unknown[] => {
    const { raft, values } = played.node('A');
    const { log } = detailOf(raft, 0, () => null);
    page.take('A', log, contentOf(raft, values, page.knownOf('A')).content);
    const known = [page.list, played.view.picture().live.entries];
    return known.map((entries) => labelsOf(entries)(log.last, raft.term));
  };
  const label = { kind: 'write', text: 'x=stolen' };
  await played.play(isolate('A'), REFUSED_SWAP, 100);
  expect(labels()).toEqual([label, label]);
  await played.play(HEAL, isolate('C'), SETTLE_MS);
  const refused = { ...label, changedNothing: true };
  expect(labels()).toEqual([refused, refused]);
});
