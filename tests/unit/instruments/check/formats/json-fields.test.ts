import { describe, expect, it } from 'vitest';
import { eventOf } from '../../../../../src/instruments/check/formats/parse-event.ts';
import { parseHistory } from '../../../../../src/instruments/check/formats/read-history.ts';

const BASE = { time: 1, process: 'c1', type: 'invoke', f: 'get', key: 'x' };
const TRANSACT = { f: 'transact', key: undefined };

/** The reason for rejecting one event. A valid completion is rejected only because it has no call. */
function reasonOf(fields: object): string | null {
  const parsed = parseHistory(JSON.stringify({ ...BASE, ...fields }));
  return parsed.ok || parsed.reason.endsWith('has no operation in progress') ? null : parsed.reason;
}

const ok = (f: string, fields: object = {}): object => ({
  type: 'ok',
  f,
  ...(f === 'transact' && TRANSACT),
  ...fields,
});

describe('an invalid event is rejected with the cause', () => {
  const condition = (one: unknown): object => ({
    ...TRANSACT,
    value: { if: [{ key: 'x', value: null }, one] },
  });
  const change = (one: unknown): object => ({ ...TRANSACT, value: { else: [one] } });
  const acquire = (value: unknown): object => ({ f: 'acquire', value });

  it.each<[string, object[]]>([
    ['index: expected an integer', [{ index: 1.5 }, { index: '1' }, { index: null }]],
    ['time: expected nanoseconds', [{ time: '1' }, { time: undefined }]],
    ['process: expected a name', [{ process: 1.5 }, { process: undefined }]],
    ['type: expected one of invoke, ok, fail, info', [{ type: 'done' }]],
    ['f: expected one of get, put, cas, append, transact, entries, acquire, release, lose', [{ f: 'fetch' }]],
    ['key: expected a string', [{ key: 1 }, { key: undefined }, { f: 'acquire', key: undefined }]],
    ['key: a transact names its keys in its value', [{ f: 'transact', value: {} }]],
    ['applied: expected true or false', [ok('cas', { applied: 'false' }), ok('cas', { applied: null })]],
    [
      'applied: only an ok of a cas, transact or acquire may have it',
      [ok('put', { applied: false }), { type: 'fail', f: 'cas', applied: true }],
    ],
    [
      'revision: only an ok of a transact or entries may have it',
      [ok('put', { revision: 1 }), { f: 'entries', revision: 1 }],
    ],
    [
      'revision: expected a non-negative integer',
      [-1, 1.5, '1', null].map((revision) => ok('transact', { revision })),
    ],
    [
      'value: expected null',
      [{ value: '1' }, { f: 'entries', value: [] }, { type: 'info', f: 'entries', value: [] }],
    ],
    [
      'value: expected a string or null',
      [{ f: 'put' }, { f: 'put', value: 1 }, ok('get'), ok('get', { value: 1 }), ok('put', { value: 1 })],
    ],
    ['value: expected a string', [undefined, null, 1].map((value) => ({ f: 'append', value }))],
    [
      'value: expected [expected, new], each a string or null',
      [null, '12', ['1'], ['1', '2', '3'], ['1', 2]].map((value) => ({ f: 'cas', value })),
    ],
    [
      'value: expected {if, then, else}, each a list',
      [TRANSACT, ...[[], 1, { if: [], when: [] }].map((value) => ok('transact', { value }))],
    ],
    ['value.then: expected a list of {put, value} or {delete}', [{ ...TRANSACT, value: { then: {} } }]],
    [
      'value.if[1]: expected {key, value}, {key, revision}, {key, version} or {lock, token}',
      [
        null,
        'x',
        { key: 1, value: '1' },
        { key: 'x', value: 1 },
        { key: 'x', value: '1', version: 1 },
        { key: 'x', revision: -1 },
        { key: 'x', version: 0.5 },
        { lock: 1, token: 1 },
        { lock: 'job' },
        { lock: 'job', token: 1, key: 'x' },
      ].map(condition),
    ],
    [
      'value.else[0]: expected {put, value} or {delete}',
      [
        { put: 'x' },
        { put: 1, value: '1' },
        { put: 'x', value: '1', delete: 'y' },
        { delete: 1 },
        { delete: 'x', value: '1' },
      ].map(change),
    ],
    [
      'value[0]: expected {key, value} or {key, value, revision}',
      [{ key: 'x' }, { value: '1' }, { key: 'x', value: '1', revision: -1 }].map((item) =>
        ok('entries', { value: [item] }),
      ),
    ],
    [
      'value: expected null or {mode, ifAvailable, steal}, where mode is "exclusive" or "shared"',
      ['shared', [], 1, { wait: true }, { mode: 'own' }, { ifAvailable: 1 }, { steal: 'yes' }].map(acquire),
    ],
    [
      'value: expected null, because the lock was not available',
      [ok('acquire', { applied: false, value: 1 })],
    ],
    [
      'value: expected a token, which is a positive integer',
      [
        ok('acquire'),
        ok('acquire', { value: 0 }),
        { f: 'lose' },
        { f: 'release', value: -1 },
        ok('release', { value: '1' }),
      ],
    ],
    [
      'output: the checker reads only value, so it would misread this event',
      [ok('get', { value: null, output: '1' })],
    ],
    [
      'steal: the checker reads only value, so it would misread this event',
      [{ ...acquire({ mode: 'shared' }), steal: true }],
    ],
  ])('%s', (reason, events) => {
    for (const event of events) expect(reasonOf(event), JSON.stringify(event)).toBe(reason);
  });

  it.each([[null], [7], [[]]])('%j is not an event', (event) => {
    expect(() => eventOf(event, 0)).toThrow('expected a JSON object');
  });

  it('a time must be finite', () => {
    expect(() => eventOf({ ...BASE, time: Number.POSITIVE_INFINITY }, 0)).toThrow('time: expected');
  });

  it('a duplicate field is located, even after a nested object', () => {
    const text = JSON.stringify({ ...BASE, note: { time: 1 } }).replace(/\}$/, ',"key":"y"}');
    const column = text.lastIndexOf('"key"') + 1;
    expect(parseHistory(`\n${text}`)).toEqual({
      ok: false,
      line: 2,
      column,
      reason: 'key: this field appears twice',
    });
  });

  it('extreme nesting does not overflow the stack', () => {
    const nested = `${'['.repeat(20_000)}${']'.repeat(20_000)}`;
    const text = JSON.stringify(BASE).replace(/\}$/, `,"a":${nested},"a":1}`);
    expect(parseHistory(text)).toMatchObject({ ok: false, reason: 'it is nested too deeply' });
  });
});

describe('a valid event', () => {
  const conditions = [
    { key: 'x', value: '1' },
    { key: 'x', value: null },
    { key: 'x', revision: 0 },
    { key: 'x', version: 2 },
    { lock: 'job', token: 3 },
  ];
  const items = [
    { key: 'x', value: '1' },
    { key: 'y', value: '', revision: 4 },
  ];

  it.each<object>([
    { value: null, index: 3 },
    { f: 'put', value: null },
    { f: 'append', value: '' },
    { f: 'cas', value: [null, '1'] },
    { type: 'fail', value: '1' },
    ok('cas', { value: null, applied: false }),
    ok('append', { value: null }),
    {
      f: 'transact',
      key: '',
      value: { if: conditions, then: [{ put: 'x', value: '' }], else: [{ delete: 'y' }] },
    },
    ok('transact', { key: '', value: null, applied: false, revision: 0 }),
    { f: 'entries', value: null },
    ok('entries', { value: items, revision: 5 }),
    { f: 'acquire', value: null },
    { f: 'acquire', value: { mode: 'shared', ifAvailable: true, steal: true } },
    ok('acquire', { value: 1, applied: true }),
    ok('acquire', { value: null, applied: false }),
    { f: 'lose', value: 1 },
    ok('release', { value: null }),
    ok('release', { value: 2 }),
  ])('%j is read unchanged', (fields) => {
    expect(eventOf({ ...BASE, ...fields }, 9)).toStrictEqual({ index: 9, ...BASE, ...fields });
  });

  it('gets the documented defaults', () => {
    const valueOf = (fields: object): unknown => eventOf({ ...BASE, ...fields }, 0).value;
    expect(valueOf({ f: 'acquire', value: {} })).toEqual({
      mode: 'exclusive',
      ifAvailable: false,
      steal: false,
    });
    expect(valueOf({ ...TRANSACT, value: {} })).toEqual({ if: [], then: [], else: [] });
    for (const fields of [{}, ok('put'), { type: 'info' }]) expect(valueOf(fields)).toBeNull();
  });
});

describe('an unknown field', () => {
  it.each<[string, string, object]>([
    ['applied', 'appplied', ok('cas')],
    ['applied', 'applid', ok('acquire', { value: 1 })],
    ['applied', 'abplied', ok('transact')],
    ['applied', 'appleid', ok('cas')],
    ['applied', 'cas.is_applied/A-P-P-L-I-E-D?', ok('cas')],
    ['revision', 'mod_revision', ok('entries', { value: [] })],
    ['index', 'indx', {}],
    ['value', 'values', {}],
  ])('is rejected if it stands for a missing %s, as %s does', (meant, name, fields) => {
    expect(reasonOf({ ...fields, [name]: true })).toBe(
      `${name}: this field is unknown; rename it to ${meant} or remove it`,
    );
  });

  it.each<[string, object]>([
    ['has two typos', ok('cas', { aplid: false })],
    ['accompanies the field that it resembles', ok('cas', { applied: false, success: false })],
    ['only confirms the default', ok('cas', { success: true })],
    ['resembles a field of completions only', { ...TRANSACT, value: {}, aplied: false, rev: 1 }],
    ['resembles a field of other operations', ok('put', { aplied: false, rev: 1 })],
    [
      'accompanies the revision of an entry',
      ok('entries', { value: [{ key: 'x', value: '', revision: 1, rev: 1 }] }),
    ],
    ['is null', { f: 'acquire', mode: null }],
    ['repeats a part of the value', { f: 'acquire', mode: 'shared', value: { mode: 'shared' } }],
    ['repeats the value that was read', ok('get', { value: '1', result: '1' })],
    ['has a name that a nested field has too', { note: { key: '":', a: [{ b: 1 }, { b: 2 }] }, b: '\\":' }],
  ])('is accepted if it %s', (_, fields) => {
    expect(reasonOf(fields)).toBeNull();
  });

  it('is listed once, and only if there is one', () => {
    const call = { ...BASE, f: 'entries' };
    const parse = (more: object): unknown =>
      parseHistory(
        JSON.stringify([
          { ...call, ...more },
          { ...call, ...more, type: 'ok', value: [{ key: 'x', value: '1', ...more }] },
        ]),
      );
    expect(parse({ node: 1 })).toMatchObject({ ignored: ['node', 'value[].node'] });
    expect(parse({})).not.toHaveProperty('ignored');
  });

  it('is not listed after 50 others', () => {
    const names = Array.from({ length: 60 }, (_, at) => `extra${at}`);
    const text = JSON.stringify({ ...BASE, ...Object.fromEntries(names.map((name) => [name, 1])) });
    expect(parseHistory(text)).toMatchObject({ ignored: names.slice(0, 50) });
  });
});
