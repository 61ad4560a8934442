import { expect, it } from 'vitest';
import { encoded, encodeText, Reader } from '../../../../src/core/common/bytes.ts';
import { History, type StoredChange } from '../../../../src/core/kv/history.ts';

const bytesOf = (history: History) => encoded((writer) => history.snapshot(writer));
const utf8 = (text: string | null) => (text === null ? null : encodeText(text));

function historyOf(changes: readonly StoredChange[]): History {
  const history = new History();
  for (const { revision, key, value, previous } of changes)
    history.add(revision, key, utf8(value), utf8(previous));
  return history;
}

/** A history that held other changes before it was restored. */
function copyOf(history: History): History {
  const copy = historyOf([{ revision: 9, key: 'replaced', value: 'x'.repeat(1000), previous: 'y' }]);
  copy.restore(new Reader(bytesOf(history)));
  return copy;
}

it('a history holds exactly the last 4,096 changes, and finds each revision', () => {
  const changes = Array.from({ length: 5000 }, (_, at) => ({
    revision: 2 * Math.floor(at / 2) + 2,
    key: `k${at % 10}`,
    value: at % 3 === 0 ? null : `${at}`,
    previous: at % 5 === 0 ? null : '',
  }));
  const whole = historyOf(changes);
  for (const history of [whole, copyOf(whole)]) {
    expect(history.from(904)).toBeNull();
    for (const revision of [905, 906, 907, 4096, 4097, 4098, 5000, 5001])
      expect(JSON.stringify(history.from(revision))).toBe(
        JSON.stringify(changes.filter((change) => change.revision >= revision)),
      );
  }
});

it.each(['key', 'value', 'previous'] as const)(
  'a history retains exactly 262,144 characters, counting each %s',
  (field) => {
    const change = (revision: number, length: number) => ({
      revision,
      key: '',
      value: null,
      previous: null,
      [field]: 'x'.repeat(length),
    });
    const whole = historyOf([1, 2, 3, 4, 5].map((revision) => change(revision, 65_536)));
    for (const history of [copyOf(whole), whole]) {
      expect([history.from(1), history.from(2)?.length]).toEqual([null, 4]);
      history.add(6, 'k', null, null);
      expect([history.from(2), history.from(3)?.length]).toEqual([null, 4]);
    }
  },
);

it.each(['ü', '€', '😀'])('a history counts %s in UTF-16 units, as earlier releases do', (character) => {
  const value = character.repeat(131_072 / character.length);
  const changes = [1, 2].map((revision) => ({ revision, key: '', value, previous: null }));
  const history = historyOf(changes);
  expect(copyOf(history).from(1)).toEqual(changes);
  history.add(3, 'k', null, null);
  expect([history.from(1), history.from(2)?.length]).toEqual([null, 2]);
});

it('a change that exceeds the history’s capacity clears the history', () => {
  const history = historyOf([{ revision: 1, key: 'k', value: 'v', previous: null }]);
  history.add(2, '', utf8('x'.repeat(262_144)), null);
  expect(history.from(2)).toHaveLength(1);
  history.add(3, 'k', utf8('x'.repeat(262_144)), null);
  expect([history.from(3), history.from(4), bytesOf(history)]).toEqual([null, [], Uint8Array.of(3, 0)]);
  history.add(4, 'k', null, utf8('v'));
  expect(history.from(4)).toEqual([{ revision: 4, key: 'k', value: null, previous: 'v' }]);
});

it('a long history keeps its newest changes while it reuses its memory', () => {
  const changes = Array.from({ length: 2000 }, (_, at) => ({
    revision: at + 1,
    key: '',
    value: String(at).padEnd(1024),
    previous: null,
  }));
  for (let count = 300; count <= changes.length; count += 100) {
    const history = historyOf(changes.slice(0, count));
    expect([history.from(count - 256), history.from(count - 255)]).toEqual([
      null,
      changes.slice(count - 256, count),
    ]);
  }
});

it('a snapshot with a value that is not UTF-8 is rejected', () => {
  expect(() => new History().restore(new Reader(Uint8Array.of(0, 1, 1, 0, 1, 1, 0xff, 0)))).toThrow(
    'not UTF-8',
  );
});

it('a new history covers all revisions until startAt() moves its start forward', () => {
  const history = historyOf([{ revision: 1, key: 'k', value: 'v', previous: null }]);
  expect([history.from(0), history.from(1)?.length]).toEqual([null, 1]);
  history.startAt(7);
  expect([history.from(7), history.from(8), bytesOf(history)]).toEqual([null, [], Uint8Array.of(7, 0)]);
});

it('a snapshot with out-of-order changes or too many changes is rejected', () => {
  const change = { key: 'k', value: null, previous: null };
  const unordered = historyOf([5, 4].map((revision) => ({ ...change, revision })));
  expect(() => copyOf(unordered)).toThrow('out of order');
  const tooMany = new Uint8Array(50_000);
  tooMany.set([0, 0x81, 0x20]);
  expect(() => new History().restore(new Reader(tooMany))).toThrow('4096');
});
