import { expect, it } from 'vitest';
import { labelsOf } from '../../../../src/lab/common/entry-label.ts';
import type { EntryLabel } from '../../../../src/lab/model/findings.ts';
import { columnsOf } from '../../../../src/lab/diagram/findings/columns.ts';
import { contentOf } from '../../../../src/lab/node/restored.ts';
import { detailOf } from '../../../../src/lab/node/detail.ts';
import { KnownEntries } from '../../../../src/lab/real/tabs/known-entries.ts';
import { Played, SETTLE_MS, write } from './played.ts';

/** The room of a log on a phone, in em. */
const ROOM = 23;

/** A page asks the follower B. Returns its card, and its cells after the first fold. */
function look(played: Played, page = new KnownEntries()): string {
  const { raft, values } = played.node('B');
  const { log } = detailOf(raft, 0, () => null);
  const { content } = contentOf(raft, values, page.knownOf('B'));
  page.take('B', log, content);
  const { copy } = contentOf(raft, values, page.knownOf('B'));
  const isShown = ({ kind }: EntryLabel): boolean => kind === 'write';
  const cells = columnsOf([log], labelsOf(page.list), { wanted: [], isShown }, ROOM).map((column) =>
    column.kind === 'entry' ? column.boxes[0]?.label.text : `(${column.scripts.join()})`,
  );
  return `${copy?.key} is ${copy?.value}: ${cells.slice(1).join(' ')}`;
}

it('a long test collapses into one cell after the user’s write, in visible, hidden and new pages', async () => {
  const played = await Played.start();
  const watching = new KnownEntries();
  const hidden = new KnownEntries();
  look(played, hidden);
  await played.play(write('x', 'hello'), SETTLE_MS);
  for (let turn = 0; turn < 30; turn += 1) {
    await played.play(...Array.from({ length: 10 }, () => write('test-4f9k2a-single', '1')), SETTLE_MS);
    look(played, watching);
  }
  await played.play(['campaign', 'C'], SETTLE_MS, write('test-4f9k2a-single', null), SETTLE_MS);
  for (const page of [watching, hidden, new KnownEntries()])
    expect(look(played, page)).toBe('x is hello: x=hello (test)');
});

it('a user’s write during a test keeps its cell', async () => {
  const played = await Played.start();
  await played.play(write('test-4f9k2a-k', '1'), write('y', '2'), write('test-4f9k2a-k', null), SETTLE_MS);
  expect(look(played)).toBe('y is 2: y=2 (test)');
});

it('a lesson’s key is marked, and the user’s key is shown again after the lesson’s cleanup', async () => {
  const played = await Played.start();
  const page = new KnownEntries();
  await played.play(write('x', 'hello'), write('lesson:x', '1'), SETTLE_MS);
  expect(look(played, page)).toBe('lesson:x is 1: x=hello †x=1');
  await played.play(write('lesson:y', null), write('lesson:x', null), SETTLE_MS);
  expect(look(played, page)).toBe('x is hello: x=hello (lesson)');
  await played.play(write('test-4f9k2a-k', '1'), SETTLE_MS);
  expect(look(played, page)).toBe('x is hello: x=hello (test,lesson)');
});

it.each(['test-key-1', 'test-1-a', 'test-result-2'])('the key %s is shown as a user key', async (key) => {
  const played = await Played.start();
  await played.play(write(key, '1'), SETTLE_MS);
  expect(look(played)).toBe(`${key} is 1: ${key}=1`);
});
