import fc from 'fast-check';
import { systemClock } from '../../../../../src/shared/base/clock.ts';
import { expect, it } from 'vitest';
import type { Range } from '../../../../../src/tab/api/types.ts';
import { keyRangeOf } from '../../../../../src/tab/data/reads/key-range.ts';
import { encoded, Reader } from '../../../../../src/core/common/bytes.ts';
import { KeyValueMachine } from '../../../../../src/core/kv/machine.ts';
import type { WatchMessage } from '../../../../../src/node/contract/contract.ts';
import { readCall, writeCall } from '../../../../../src/node/contract/operation-codec.ts';
import { Watches } from '../../../../../src/node/operations/watches.ts';
import { entryAt } from '../../../../support/entry-context.ts';

/** Characters at the edges of the ranges of UTF-8 and UTF-16. */
const LETTERS = Array.from('\0a\x7f\x80\ud7ff\ue000\ufeff\ufffd\uffff\u{10000}\u{1f3ff}\u{1f400}\u{10ffff}');
const SURROGATES = ['\ud800', '\ud83c', '\udbff', '\udc00', '\udfff'];
const KEYS = LETTERS.flatMap((a) => [a, ...LETTERS.flatMap((b) => [a + b, `${a}${b}a`])]).sort();
const bound = fc.string({ unit: fc.constantFrom(...LETTERS, ...SURROGATES), maxLength: 2 });

function setAll(values: KeyValueMachine, revision: number): KeyValueMachine {
  values.transact(
    KEYS.map((key) => ({ op: 'SET', key, val: '' })),
    entryAt(revision),
  );
  return values;
}

/** Takes the range from the page over the operation port to the state machine. */
function keysOf(values: KeyValueMachine, range: Range): string[] {
  const reader = new Reader(
    encoded((writer) =>
      writeCall(writer, 1, { method: 'items', of: keyRangeOf(range), consistency: 'local' }, 1),
    ),
  );
  reader.integer();
  reader.integer();
  reader.integer();
  const call = readCall(reader);
  if (call.method !== 'items' || !('limit' in call.of)) throw new Error('expected a range');
  return values.range(call.of).map(([key]) => key);
}

it('a range contains the keys selected by startsWith and string comparison', () => {
  const values = setAll(new KeyValueMachine(), 1);
  const ranges = fc.record(
    { prefix: bound, from: bound, to: bound, reverse: fc.boolean(), limit: fc.integer({ min: 1, max: 500 }) },
    { requiredKeys: [] },
  );
  fc.assert(
    fc.property(ranges, (range) => {
      const { prefix = '', from = '', to, reverse = false, limit } = range;
      const keys = KEYS.filter(
        (key) => key.startsWith(prefix) && key >= from && (to === undefined || key < to),
      );
      expect(keysOf(values, range)).toEqual((reverse ? keys.reverse() : keys).slice(0, limit));
    }),
    { numRuns: 1000, examples: [...LETTERS, ...SURROGATES].map((prefix): [Range] => [{ prefix }]) },
  );
});

it('a watch reports the keys that startsWith selects, in its initial state and as changes', () => {
  const values = new KeyValueMachine();
  values.upgrade(1, 2, 1);
  setAll(values, 2);
  fc.assert(
    fc.property(bound, fc.constantFrom({}, { from: 2 }), (prefix, start) => {
      const keys: string[] = [];
      const postMessage = (message: WatchMessage): void => {
        for (const { key } of message.type === 'state' ? message.items : message.changes) keys.push(key);
      };
      new Watches(values, systemClock).add(
        { prefix, ...start },
        { onmessage: null, postMessage, close: () => undefined },
      );
      expect(keys).toEqual(KEYS.filter((key) => key.startsWith(prefix)));
    }),
    { numRuns: 300 },
  );
});
