import { describe, expect, it } from 'vitest';
import { checkFile } from '../../../../../src/instruments/check/check-file.ts';
import { parseHistory } from '../../../../../src/instruments/check/formats/read-history.ts';

/** The verdict, or the reason of the rejection. */
function outcomeOf(text: string): string {
  const parsed = parseHistory(text);
  const checked = parsed.ok ? checkFile(parsed, { timeLimitMs: 1, now: () => 0 }) : parsed;
  return checked.ok ? checked.result.verdict : checked.reason;
}

const FORMATS = {
  json: (process: number, type: string, time: string) =>
    `{"process":${process},"type":"${type}","f":"${process === 0 ? 'put' : 'get'}","key":"x","value":${process === 0 ? '"1"' : 'null'},"note":{"time":1},"time":${time}}`,
  jepsenJson: (process: number, type: string, time: string) =>
    `{"process":${process},"type":"${type}","f":"${process === 0 ? 'write' : 'read'}","value":${process === 0 ? 1 : null},"time":${time}}`,
  edn: (process: number, type: string, time: string) =>
    `{:process ${process} :type :${type} :f ${process === 0 ? ':write :value 1' : ':read :value nil'} :time ${time}}`,
};

/** In the file, a read of nothing overlaps a write. It is stale if the times say that the write had returned. */
function overlap(format: keyof typeof FORMATS, readCalled: string, writeReturned: string): string {
  const event = FORMATS[format];
  return outcomeOf(
    [
      event(0, 'invoke', '-1e30'),
      event(1, 'invoke', readCalled),
      event(0, 'ok', writeReturned),
      event(1, 'ok', '1e30'),
    ].join('\n'),
  );
}

describe('times that have the same double', () => {
  it.each([
    ['1700000000000000001', '1700000000000000002'],
    ['9007199254740992', '9007199254740993'],
    ['9999999999999999999', '1e19'],
    ['1700000000.12345671', '1700000000.123456711'],
    ['1', '1.00000000000000000001'],
    ['-1700000000000000002', '-1700000000000000001'],
    ['0', '1e-400'],
    ['-1e-400', '1e-400'],
    ['9e-401', '1e-400'],
  ])('keep their order: %s is before %s', (early, late) => {
    for (const format of ['json', 'jepsenJson', 'edn'] as const)
      expect(overlap(format, early, late)).toBe('linearizable');
    expect(overlap('json', late, early)).toBe('time: earlier than the previous event');
    for (const format of ['jepsenJson', 'edn'] as const)
      expect(overlap(format, late, early)).toMatch(/^time: the values are out of order/);
  });

  it.each([
    ['1700000000000000000', '1.70e18'],
    ['0.10000000000000000', '1e-1'],
    ['0', '-0.0000000000000000'],
  ])('are equal if only their spelling differs: %s and %s', (one, other) => {
    for (const format of ['json', 'jepsenJson', 'edn'] as const)
      expect([overlap(format, one, other), overlap(format, other, one)]).toEqual([
        'linearizable',
        'linearizable',
      ]);
  });
});

it.each(['"noon"', '#inst "2027-01-01"', '1/2', '0x10', '1e999'])('the EDN time %s is refused', (time) => {
  expect(overlap('edn', time, '1')).toMatch(/^:time: expected a number/);
});

it('an EDN double that would become zero is refused', () => {
  expect(outcomeOf('{:process 0 :type :invoke :f :write :value 1e-400}')).toBe(':value: 1e-400 is too small');
});

it('a number that only rounds to an integer is refused, unless its field is ignored', () => {
  const release = (fields: string) =>
    outcomeOf(`{"time":1,"process":1,"type":"invoke","f":"release","key":"x",${fields}}`);
  expect(release('"value":7.00000000000000000001')).toBe(
    'value: expected an integer, received 7.00000000000000000001',
  );
  expect(release('"value":7.00000000000000000000,"latency":7.00000000000000000001')).toBe('linearizable');
});

describe('a Jepsen history that was saved as JSON', () => {
  const call = { process: 0, type: 'invoke' };
  const write = { ...call, f: 'write', value: 1 };
  const lines = (...events: unknown[]): string => events.map((event) => JSON.stringify(event)).join('\n');

  it.each<[string, object]>([
    ['jepsen', { f: 'read', time: 0, key: 'x', process: 'c1' }],
    ['jepsen', { f: 'write', time: 0, key: 'x', value: 'a' }],
    ['jepsen', { f: 'cas', time: 0, key: 'x', value: [null, 1] }],
    ['jepsen', { f: 'cas', time: 0, value: ['a', 'b'] }],
    ['porcupine', { f: 'append', key: 'x', value: 'a' }],
    ['json', { f: 'cas', time: 0, key: 'x', value: [null, 'a'] }],
    ['json', { f: 'get', time: 0, key: 'x' }],
    ['json', { f: 'entries', time: 0, key: 'x', process: 'nemesis' }],
  ])('is recognized by its first event: the convention is %s after %j', (convention, first) => {
    expect(parseHistory(lines({ ...call, ...first }))).toMatchObject({ ok: true, convention });
  });

  it('keeps the names of its processes and unused fields', () => {
    expect(parseHistory(lines({ ...write, process: 'c1', node: 'n1' }))).toMatchObject({
      operations: [{ process: 'c1', f: 'put', input: '1' }],
      ignored: ['node'],
    });
  });

  it('may have transactions', () => {
    const transact = { ...call, process: 1, f: 'transact', value: { if: [{ key: 'x', version: 1 }] } };
    expect(parseHistory(lines({ ...write, key: 'x', value: 'a' }, transact))).toMatchObject({
      operations: [{ input: 'a' }, { input: { if: [{ key: 'x', version: 1 }] } }],
    });
  });

  it.each([
    [lines({ ...write, time: '12' }), /^time: expected a number/],
    [lines({ ...write, kye: 1 }), /^kye: this field is unknown; rename it to key /],
    [lines({ ...write, value: { a: 1 } }), /^value: expected nil, a number/],
    [lines(write, { ...call, f: 'add' }), /^f: expected one of read, write, cas/],
    [lines(write, [1]), /^expected a JSON object$/],
    [`${lines(write)}\n{"value":1,}`, /^it is not JSON/],
    ['{"process":0,"type":"invoke","f":"write","value":1,"value":2}', /^value: this field appears twice$/],
    [`${lines(write)}\n{"a":${'['.repeat(20_000)}${']'.repeat(20_000)}}`, /^it is nested too deeply$/],
  ])('is refused with the cause, in the spelling of JSON (%#)', (text, reason) => {
    expect(outcomeOf(text)).toMatch(reason);
  });
});
