import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { checkFile } from '../../../../../src/instruments/check/check-file.ts';
import { formatInitial, parseInitial } from '../../../../../src/instruments/check/formats/initial-value.ts';
import { parseHistory } from '../../../../../src/instruments/check/formats/read-history.ts';

/** The verdict with its hint, or the reason for the rejection. */
function outcomeOf(text: string, initial?: string): string {
  const parsed = parseHistory(text);
  if (!parsed.ok) return parsed.reason;
  const value = initial === undefined ? undefined : parseInitial(initial, parsed.notation);
  const checked = checkFile(parsed, { timeLimitMs: 1, now: () => 0 }, value);
  return checked.ok ? [checked.result.verdict, checked.hint ?? []].flat().join('; ') : checked.reason;
}

const call = (f: string, value: string, key = '"7"', type = 'ok'): string =>
  ['invoke', type]
    .map((each) => `{:process 0 :type :${each} :f :${f} :key ${key} :value ${value}}\n`)
    .join('');

describe('the initial value', () => {
  const zeros = call('read', '0') + call('cas', '[0 1]', '8') + call('read', '1', '8');
  const lostWrite = call('write', '4', '9') + call('read', 'nil', '9');

  it('must be stated if the conventions of Jepsen and Knossos give different verdicts', () => {
    expect(outcomeOf(zeros)).toMatch(
      /^the verdict depends on the initial value.*--initial 0.*--initial nil$/,
    );
    expect(outcomeOf(zeros, '0')).toBe('linearizable');
    for (const other of ['nil', '1', '"0"']) expect(outcomeOf(zeros, other)).toBe('not linearizable');
  });

  it.each([undefined, '0', 'nil'])('%s does not hide a lost write', (initial) => {
    expect(outcomeOf(zeros + lostWrite, initial)).toMatch(/^not linearizable; a read of nil means/);
  });

  it('defaults to nil in a history that starts like a Knossos recording', () => {
    const text =
      call('cas', '[1 0]', '"7"', 'fail') + call('read', 'nil') + call('write', '0') + call('read', '0');
    expect(outcomeOf(text)).toBe('linearizable');
    expect(outcomeOf(text, '0')).toMatch(/^not linearizable; .*Knossos accepts it in any state/);
  });

  it.each(['0', '3'])('does not excuse a read of a failed write of %s', (value) => {
    const dirty = call('write', value, '"7"', 'fail') + call('read', value);
    expect(outcomeOf(dirty)).toMatch(new RegExp(`^not linearizable; .*--initial ${value}$`));
    expect(outcomeOf(call('read', 'nil') + dirty)).toBe('not linearizable');
  });

  it('can be stated for JSON', () => {
    const read = { time: 0, process: 0, f: 'get', key: 'x' };
    const text = JSON.stringify([
      { ...read, type: 'invoke' },
      { ...read, type: 'ok', value: '' },
    ]);
    expect(outcomeOf(text)).toMatch(/^not linearizable; .*--initial '""'$/);
    for (const empty of ['', '""']) expect(outcomeOf(text, empty)).toBe('linearizable');
  });

  it('is "" only in a history that fits the format of Porcupine', () => {
    expect(outcomeOf(call('get', '""'))).toBe('linearizable');
    expect(outcomeOf(call('get', 'nil'))).toBe('linearizable');
    expect(outcomeOf(call('get', '""'), 'nil')).toBe('not linearizable');
    expect(outcomeOf(call('get', '""') + call('get', 'nil', '"8"'))).toBe('not linearizable');
    expect(outcomeOf(call('read', '""'))).toMatch(/^not linearizable/);
  });

  it.each([null, '', '0', '"0"', '-1', ':a', 'null', 'a b'])(
    '%j is suggested in a form that parses',
    (value) => {
      for (const notation of ['edn', 'strings'] as const)
        expect(parseInitial(formatInitial(value, notation), notation)).toBe(value);
    },
  );
});

describe('EDN', () => {
  function asEdn(value: unknown): string {
    if (value === null) return 'nil';
    if (Array.isArray(value)) return `[${value.map(asEdn).join(' ')}]`;
    if (typeof value !== 'object') return JSON.stringify(value);
    const fields = Object.entries(value).map(([name, part]) =>
      ['process', 'type', 'f', 'mode'].includes(name)
        ? `:${name} :${String(part)}`
        : `:${name} ${asEdn(part)}`,
    );
    return `{${fields.join(', ')}}`;
  }

  it.each(['good', 'bad', 'lock'])('gets the same verdict as %s.jsonl', (name) => {
    const text = readFileSync(`tests/fixtures/histories/${name}.jsonl`, 'utf8');
    const events = text
      .trim()
      .split('\n')
      .map((line): unknown => JSON.parse(line));
    expect(outcomeOf(asEdn(events))).toBe(outcomeOf(text));
  });

  it.each([
    ['a', 'b'],
    ['1', '2'],
    ['ni', 'l'],
    ['x', ':y}'],
  ])('supports appending to "%s" the string "%s"', (first, second) => {
    const writes = call('put', `"${first}"`) + call('append', `"${second}"`);
    expect(outcomeOf(writes + call('get', `"${first}${second}"`))).toBe('linearizable');
    expect(outcomeOf(writes + call('get', `"${first}"`))).toBe('not linearizable');
  });

  it('uses the same keys in registers, transactions and ranges', () => {
    const history = (items: string): string => `${call('write', '"1"', '"70"')}
      {:process 0 :type :invoke :f :transact :value {:if ({:key "70" :value "1"}) :then [{:put "71" :value "2"}]}}
      {:process 0 :type :info :f :transact :value :timed-out}
      {:process 1 :type :invoke :f :entries :key "7"}
      {:process 1 :type :ok :f :entries :value [${items} {:key "71" :value "2"}]}`;
    expect(outcomeOf(history('{:key "70" :value "1"}'))).toBe('linearizable');
    expect(outcomeOf(history(''))).toBe('not linearizable');
  });

  it.each([
    [call('append', '1'), ':value: expected a string to append'],
    [call('put', '1') + call('append', '"2"'), ':value: expected a string in a history with :append'],
    [call('put', '"a"', '7') + call('transact', '{}', 'nil'), ':key: expected a string'],
    [call('transact', '{:if [] :if []}', 'nil'), ':if: this field appears twice'],
    [call('acquire', '{:steal}'), 'a field has no value'],
    [call('acquire', 'nil :mode :shared'), 'mode: the checker reads only value'],
    [call('transact', '{} :aplied false', 'nil'), 'rename it to applied'],
  ])('%j is rejected with the cause', (text, reason) => {
    expect(outcomeOf(text)).toContain(reason);
  });
});
