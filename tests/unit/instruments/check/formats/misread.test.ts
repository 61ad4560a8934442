import { describe, expect, it } from 'vitest';
import { checkFile } from '../../../../../src/instruments/check/check-file.ts';
import { parseHistory } from '../../../../../src/instruments/check/formats/read-history.ts';
import { createRandom, nextInteger } from '../../../../../src/core/common/random.ts';

/** The verdict, or the reason of the rejection. */
function outcomeOf(text: string): string {
  const parsed = parseHistory(text);
  const checked = parsed.ok ? checkFile(parsed, { timeLimitMs: 1, now: () => 0 }) : parsed;
  return checked.ok ? checked.result.verdict : checked.reason;
}

/** Keys and values are small numbers, which each format spells in its own way. The value 0 is nil. */
interface Operation {
  readonly process: number;
  readonly f: 'read' | 'write' | 'cas';
  readonly key: number;
  readonly expected: number;
  readonly value: number;
  readonly applied: boolean;
  readonly outcome: 'ok' | 'fail' | 'info';
  readonly from: number;
  readonly to: number;
}

type Step = Operation & { readonly type: string; readonly time: number };

function drawOperations(seed: number): Operation[] {
  const random = createRandom(seed);
  const below = (count: number): number => nextInteger(random, 0, count - 1);
  return Array.from({ length: 5 }, (_, process) => {
    const from = 20 * below(8) + process;
    return {
      process,
      f: (['read', 'cas'] as const)[below(4)] ?? 'write',
      key: 1 + below(2),
      expected: below(3),
      value: below(3),
      applied: below(2) === 0,
      outcome: (['fail', 'info'] as const)[below(8)] ?? 'ok',
      from,
      to: from + 10 + 20 * below(3),
    };
  });
}

/** The oracle tries every order of all keys together. It shares no code with the checker. */
function hasOrder(left: readonly Operation[], state: Readonly<Record<number, number>> = {}): boolean {
  const due = left.filter(({ outcome }) => outcome === 'ok');
  if (due.length === 0) return true;
  return left.some((next) => {
    const { f, key, expected, value, applied, outcome, from } = next;
    if (outcome === 'fail' || due.some(({ to }) => to < from)) return false;
    const held = state[key] ?? 0;
    if (outcome === 'ok' && f === 'read' && held !== value) return false;
    if (outcome === 'ok' && f === 'cas' && applied !== (held === expected)) return false;
    const writes = f === 'write' || (f === 'cas' && held === expected);
    return hasOrder(
      left.filter((other) => other !== next),
      writes ? { ...state, [key]: value } : state,
    );
  });
}

const oracle = (operations: readonly Operation[]): string =>
  hasOrder(operations) ? 'linearizable' : 'not linearizable';

const stepsOf = (operation: Operation): Step[] => [
  { ...operation, type: 'invoke', time: operation.from },
  { ...operation, type: operation.outcome, time: operation.to },
];

/** Pairs of distinct EDN values that a careless reader confuses. */
const TWINS = [
  ['1', '"1"'],
  ['1', '1.0'],
  [':a', '":a"'],
  ['"nil"', 'false'],
  ['9007199254740992', '9007199254740993'],
  ['0.1M', '0.10000000000000000001M'],
];

function asEdn(steps: readonly Step[], seed: number, keyIn: 'field' | 'call' | 'pair' | 'both'): string {
  const spell = (number: number): string => TWINS[seed % TWINS.length]?.[number - 1] ?? 'nil';
  const maps = steps.map(({ process, type, f, key, expected, value, applied, time }) => {
    const single = spell(f === 'read' && type !== 'ok' ? 0 : value);
    const plain = f === 'cas' ? `[${spell(expected)} ${single}]` : single;
    const fields = [
      `:process ${process === 0 ? ':client' : process} :type :${type} :f :${f} :time ${time}`,
      `:value ${keyIn === 'pair' || keyIn === 'both' ? `[${spell(key)} ${plain}]` : plain}`,
      ':node "n1" :mark \\" :rate ##Inf',
    ];
    if (keyIn === 'call' ? type === 'invoke' : keyIn !== 'pair') fields.push(`:key ${spell(key)}`);
    if (f === 'cas' && type === 'ok') fields.push(`:applied ${applied}`);
    return `{${fields.join(', ')}}`;
  });
  return maps.join('\n{:process :nemesis :type :info :f :start}\n');
}

/** Pairs of distinct JSON values that a careless reader confuses. */
const JSON_TWINS = [
  ['1', '"1"'],
  ['1', '1.0'],
  ['"null"', 'false'],
  ['9007199254740992', '9007199254740993'],
  ['0.1', '0.10000000000000000001'],
  ['-1e400', '1e400'],
  ['0.0', '1e-400'],
];

function asJepsenJson(steps: readonly Step[], seed: number, keyIn: 'field' | 'pair'): string[] {
  const spell = (number: number): string => JSON_TWINS[seed % JSON_TWINS.length]?.[number - 1] ?? 'null';
  const events = steps.map(({ process, type, f, key, expected, value, applied }) => {
    const single = spell(f === 'read' && type !== 'ok' ? 0 : value);
    const plain = f === 'cas' ? `[${spell(expected)},${single}]` : single;
    const fields = [
      `"process":${process},"type":"${type}","f":"${f}","node":{"key":"n1"}`,
      keyIn === 'pair' ? `"value":[${spell(key)},${plain}]` : `"key":${spell(key)},"value":${plain}`,
    ];
    if (f === 'cas' && type === 'ok') fields.push(`"applied":${applied}`);
    return `{${fields.join(',')}}`;
  });
  return events.toSpliced(
    seed % 3,
    0,
    '{"process":"nemesis","type":"info","f":"start","value":{"n1":["n2"]}}',
  );
}

function asObject({ process, type, f, key, expected, value, applied, time }: Step): object {
  const spell = (number: number): string | null => ['null', ''][number - 1] ?? null;
  const single = spell(f === 'read' && type !== 'ok' ? 0 : value);
  return {
    time,
    process,
    type,
    f: { read: 'get', write: 'put', cas: 'cas' }[f],
    key: spell(key),
    value: f === 'cas' ? [spell(expected), single] : single,
    applied: f === 'cas' && type === 'ok' ? applied : undefined,
    node: { key: 'n1:80' },
  };
}

describe('a random history', () => {
  const seeds = Array.from({ length: 150 }, (_, seed) => seed);

  it('gets the same verdict as the reference checker in every format', () => {
    let valid = 0;
    for (const seed of seeds) {
      const operations = drawOperations(seed);
      const steps = operations.flatMap(stepsOf).sort((one, other) => one.time - other.time);
      const texts = [
        steps.map((step) => JSON.stringify(asObject(step))).join('\n'),
        JSON.stringify(steps.map(asObject), null, 2),
        ...(['field', 'call', 'pair', 'both'] as const).map((keyIn) => asEdn(steps, seed, keyIn)),
        asJepsenJson(steps, seed, 'field').join('\n'),
        `[${asJepsenJson(steps, seed, 'pair').join(',')}]`,
      ];
      for (const text of texts) expect(outcomeOf(text), `seed ${seed}\n${text}`).toBe(oracle(operations));
      if (hasOrder(operations)) valid += 1;
    }
    expect(Math.min(valid, seeds.length - valid)).toBeGreaterThan(25);
  });

  it('sorted by process is rejected if and only if the sorting changes the verdict', () => {
    let rejected = 0;
    for (const seed of seeds) {
      const operations = drawOperations(seed);
      const steps = operations.flatMap(stepsOf);
      const asFiled = operations.map((one, at) => ({ ...one, from: 2 * at, to: 2 * at + 1 }));
      const isAmbiguous = oracle(asFiled) !== oracle(operations);
      const texts = {
        time: asEdn(steps, seed, 'field'),
        index: JSON.stringify(steps.map((step) => ({ ...asObject(step), time: 0, index: step.time }))),
      };
      for (const [field, text] of Object.entries(texts))
        expect(outcomeOf(text).split(',')[0], `seed ${seed}\n${text}`).toBe(
          isAmbiguous ? `${field}: the values are out of order` : oracle(operations),
        );
      if (isAmbiguous) rejected += 1;
    }
    expect(rejected).toBeGreaterThan(5);
  });
});

const write = (call: string, end = call, type = ':ok'): string =>
  `{:process 0 :type :invoke :f :write ${call}}\n{:process 0 :type ${type} :f :write ${end}}\n`;
const ok = (f: string, fields: string): string =>
  `{"time":1,"process":1,"type":"ok","f":"${f}","key":"",${fields}}`;

it.each([
  [write(':value 1 :kye 1'), ':kye: this field is unknown; rename it to :key'],
  [write(':value 1 :register 1'), ':register: this field is unknown'],
  [write(':value 1 :op/key 1'), ':op/key: this field is unknown'],
  [write(':value 1 "key" 1'), '"key": this field is unknown'],
  [write(':value 1 :value 2'), ':value: this field appears twice'],
  [write(':value :key 1'), 'a field has no value'],
  [write(':value 1 :key [1]'), ':key: expected nil, a number'],
  [write(':value [1 2] :key 2'), ':key: it differs from the key in :value'],
  [write(':value 1 :key 1') + write(':value 1'), ':key: expected it in all calls'],
  [write(':value 1', ':value 1 :key 1'), ':key: expected it in all calls'],
  [write(':value 1 :key 1', ':key 2', ':fail'), 'began a put of "1"'],
  [write(':value [1 5]', ':value [2 5]', ':fail'), 'began a put of "1"'],
  [write(':value 1', ':value 2', ':info'), 'began a put with a different value'],
  [write(':value 1', ':applied false'), ':applied: only a :cas'],
  ['{:process :client :type :invoke :f :add :value 1}', ':f: expected one of'],
  [`#_ #_ ${write(':value 1')}`, '#_: expected one before each'],
  [`${write(':value 1')}#jepsen.hist`, 'the input ends inside this event'],
  [ok('cas', '"aplied":false'), 'aplied: this field is unknown; rename it to applied'],
  [ok('cas', '"success":false'), 'success: this field is unknown'],
  [ok('transact', '"Revision":3'), 'Revision: this field is unknown'],
  [ok('put', '"revision":3'), 'revision: only an ok of a transact or entries'],
  [ok('get', '"value":"1","valu\\u0065":"2"'), 'value: this field appears twice'],
  [ok('transact', '"value":{"if":[],"if":[]}'), 'if: this field appears twice'],
  [ok('get', '"value" :"1","value"\t:"2"'), 'value: this field appears twice'],
  [ok('get', '"value":"1","notes":[1,{"a\\\\":1,"a\\\\":2}]'), 'a\\: this field appears twice'],
  [ok('entries', '"value":[{"key":"a","value":"1","rev":1}]'), 'value[].rev: this field is unknown'],
  [ok('entries', '"value":[{"key":"a","value":"1"},{"key":"a","value":"2"}]'), 'the key "a" appears twice'],
])('%j is rejected with a specific reason', (text, reason) => {
  expect(outcomeOf(text)).toContain(reason);
});

it.each([
  ['1', '1N'],
  ['10.0', '1e1'],
  ['1.5M', '1.50M'],
  ['100M', '1E+2M'],
])('%s equals %s', (one, other) => {
  expect(outcomeOf(write(`:value ${one}`, `:value ${other}`))).toBe('linearizable');
});

it('harmless extra fields are accepted and reported', () => {
  const exception =
    '{:via [{:type java.io.IOException :at [a.b$c invoke "b.clj" 7]}] :data #object[Foo 0x1f "x"]}';
  const text = write(
    ':value 1 :node "n1"',
    `:value :timed-out :latency 1.5 :exception ${exception}`,
    ':info',
  );
  expect(parseHistory(text)).toMatchObject({ ok: true, ignored: [':node', ':latency', ':exception'] });
});

it('a field whose name is not a keyword is also reported', () => {
  expect(parseHistory(write(':value 1 7 :x', ':value 1'))).toMatchObject({ ignored: ['7'] });
});

it('`applied` matters only where an operation can succeed without an effect', () => {
  expect(outcomeOf(write(':value 1', ':value 1 :applied false', ':fail'))).toBe('linearizable');
  const put = { process: 1, f: 'put', key: 'x', value: 'a', swapped: false };
  const events = ['invoke', 'ok'].map((type, time) => JSON.stringify({ ...put, type, time }));
  expect(parseHistory(events.join('\n'))).toMatchObject({ ok: true, ignored: ['swapped'] });
});

it('an :info event ends a named process’s pending call, and is ignored if no call is pending', () => {
  const call = '{:process :ada :type :invoke :f :write :value 1}';
  expect(outcomeOf(`${call}\n{:process :ada :type :info :f :write :value 2}`)).toContain('value');
  const note = '{:process :ada :type :info :f :reconnect}';
  expect(outcomeOf([call, call.replace(':invoke', ':ok'), note].join('\n'))).toBe('linearizable');
});

it.each([
  ['mode', { f: 'acquire', mode: 'shared' }, { value: 1 }],
  ['limit', { f: 'entries', limit: 1 }, { value: [] }],
  ['result', { f: 'get' }, { value: null, result: '1' }],
])('%s is rejected as a top-level field outside the value', (name, call, completion) => {
  const invoke = { time: 0, process: 1, key: 'x', type: 'invoke', ...call };
  const events = [invoke, { ...invoke, type: 'ok', ...completion }].map((event) => JSON.stringify(event));
  expect(outcomeOf(events.join('\n'))).toContain(`${name}: the checker reads only value`);
});

it('a regular expression in an ignored field is harmless', () => {
  expect(outcomeOf(write(':value 1', ':value 1 :error #"a\\d"', ':info'))).toBe('linearizable');
});
