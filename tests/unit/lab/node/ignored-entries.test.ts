import { expect, test } from 'vitest';
import { encodeTransaction } from '../../../../src/core/kv/instruction.ts';
import type { LogEntry } from '../../../../src/core/raft/log-entry.ts';
import { encodeEnvelope } from '../../../../src/core/session/envelope.ts';
import { ignoredAmong } from '../../../../src/lab/node/ignored-entries.ts';

/** `a2` is command 2 of session a, and waits for none. `a2>1` waits for command 1. A `!` makes it too long to decode. */
function entryOf(word: string, at: number): LogEntry {
  const [sequence = 0, after] = (word.match(/\d+/g) ?? []).map(Number);
  const command = encodeTransaction([
    { op: 'SET', key: 'x', val: word.endsWith('!') ? 'v'.repeat(20_000) : 'v' },
  ]);
  const place = { session: word.charCodeAt(0), sequence, lowestPending: 1, command };
  const envelope = encodeEnvelope(
    after === undefined ? { kind: 'session', ...place } : { kind: 'ordered', ...place, after },
  );
  return { index: at + 1, term: 1, payload: { kind: 'command', command: envelope, timeMs: 0 } };
}

test.each([
  ['a duplicate that follows another tab’s write', 'a1 b1 (a1)'],
  ['duplicates of two writes', 'a1 a2>1 (a1) (a2>1) a3>2'],
  ['a write that arrives before its predecessor, but not its retry', 'a1 (a3>2) a2>1 a3>2'],
  ['a write that arrives after a later one', 'a3 (a2>1)'],
  ['none if the writes are unordered', 'a3 a2'],
  ['none if a write’s predecessor may precede the first entry', 'a3>2 a3>2'],
  ['none if a write’s predecessor may be in a large entry', 'a1 a2>1! a3>2'],
])('the ignored entries are: %s', (_, log) => {
  const words = log.split(' ');
  const entries = words.map((word, at) => entryOf(word.replace(/[()]/g, ''), at));
  const ignored = ignoredAmong(entries);
  expect(entries.map((entry) => ignored.has(entry))).toEqual(words.map((word) => word.startsWith('(')));
});
