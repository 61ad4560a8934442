import { describe, expect, it } from 'vitest';
import type { KeyResult } from '../../../../src/instruments/check/linearizability.ts';
import { drawKey, escapeHtml, ordersOf } from '../../../../src/instruments/check/picture.ts';
import { replay } from '../../../../src/instruments/check/replay.ts';
import { renderHtml } from '../../../../src/instruments/check/visualize.ts';
import { linearizableHistory } from '../../../support/brute-force.ts';
import { call, checked, ending, get, put, transact, type Scripted } from '../../../support/history-script.ts';

function keyOf(script: readonly Scripted[]): KeyResult {
  const [key] = checked(script).keys;
  if (key === undefined) expect.fail('the history is empty');
  return key;
}

const unescaped = (text: string): string =>
  text.replace(/&#(\d+);/g, (_, code: string) => String.fromCharCode(Number(code)));
const times = (count: number, one: (at: number) => Scripted[]): Scripted[] =>
  Array.from({ length: count }, (_, at) => one(at)).flat();

/** Reads the elements that `pattern` matches. Named groups become properties, and are numbers where possible. */
function read<T>(svg: string, pattern: RegExp): T[] {
  return [...svg.matchAll(pattern)].map(({ groups = {} }) => {
    const entries = Object.entries(groups).map(([name, text]) => [
      name,
      /^-?[\d.]+$/.test(text) ? Number(text) : unescaped(text),
    ]);
    return Object.fromEntries(entries) as T;
  });
}

type Point = Record<'x' | 'y', number>;
type Bar = Point &
  Record<'id' | 'width' | 'height' | 'textX' | 'textY', number> &
  Record<'kind' | 'why' | 'text', string>;

function shapesIn(svg: string) {
  const [size = { x: 0, y: 0 }] = read<Point>(svg, /<svg width="(?<x>[^"]*)" height="(?<y>[^"]*)"/g);
  return {
    size,
    bars: read<Bar>(
      svg,
      /class="bar (?<kind>\w+)" data-operation="(?<id>\d+)" data-why="(?<why>[^"]*)"[^>]*><rect x="(?<x>[^"]*)" y="(?<y>[^"]*)" width="(?<width>[^"]*)" height="(?<height>[^"]*)"[^>]*><text x="(?<textX>[^"]*)" y="(?<textY>[^"]*)">(?<text>[^<]*)/g,
    ),
    lanes: read<Point & { text: string }>(
      svg,
      /class="lane" x="(?<x>[^"]*)" y="(?<y>[^"]*)">(?<text>[^<]*)/g,
    ),
    dots: read<Point & Record<'radius' | 'textY' | 'number', number>>(
      svg,
      /<ellipse cx="(?<x>[^"]*)" cy="(?<y>[^"]*)" rx="(?<radius>[^"]*)"[^>]*><text x="\k<x>" y="(?<textY>[^"]*)">(?<number>\d+)/g,
    ),
    notes: read<Point & { text: string }>(
      svg,
      /<text x="(?<x>[^"]*)" y="(?<y>[^"]*)">(?<text>Operations[^<]*)/g,
    ),
  };
}

const svgOf = (key: KeyResult): string => drawKey(key, ordersOf(key)[0] ?? []);
const drawn = (script: readonly Scripted[]) => shapesIn(svgOf(keyOf(script)));

describe('a picture', () => {
  it.each([1, 2, 3])(
    'keeps the order of events, and each point of the linearization under its bar (seed %i)',
    (seed) => {
      const key = keyOf(linearizableHistory({ seed, operations: 30, clients: 4, infoRate: 0.1 }));
      const svg = svgOf(key);
      const { size, bars, lanes, dots } = shapesIn(svg);
      const events = key.operations.flatMap((operation, at) => {
        const bar = bars[at] ?? expect.fail('an operation has no bar');
        expect(bar.id).toBe(operation.id);
        expect(bar.textY).toBe(lanes.find(({ text }) => text === operation.process)?.y);
        expect(bar.x + bar.width < size.x && bar.y + bar.height < size.y).toBe(true);
        return [
          [operation.call, bar.x],
          [operation.return, bar.x + bar.width],
        ] as const;
      });
      const signs = (part: 0 | 1) =>
        events.map((a) => events.map((b) => Number(a[part] > b[part] + 0.01)).join(''));
      expect(signs(1)).toEqual(signs(0));
      expect(dots).toHaveLength(key.linearization?.length ?? -1);
      for (const [at, dot] of dots.entries()) {
        const bar =
          bars.find(({ id }) => id === key.linearization?.[at]?.id) ?? expect.fail('a point has no bar');
        expect(dot.number).toBe(at + 1);
        expect(dot.x > bar.x && dot.x < bar.x + bar.width && dot.x >= (dots[at - 1]?.x ?? 0)).toBe(true);
        expect(dot.y - bar.y - bar.height).toBe(7);
      }
      expect(svg).toContain(`points="${dots.map(({ x, y }) => `${x},${y}`).join(' ')}"`);
    },
  );

  it('gives each process a row with margins, and centres each text in its shape', () => {
    const { size, lanes, bars, dots, notes } = drawn([...put('1'), ...get('1', { process: 'q' })]);
    expect(lanes).toEqual([
      { x: 12, y: 30, text: 'p' },
      { x: 12, y: 68, text: 'q' },
    ]);
    expect(bars).toMatchObject([
      { x: 102, y: 16, width: 58, height: 20, textX: 107, textY: 30, text: 'put "1"' },
      { x: 186, y: 54, width: 99, text: 'get, read "1"' },
    ]);
    expect(dots).toMatchObject([
      { x: 106, y: 43, textY: 46, radius: 7 },
      { x: 190, y: 81 },
    ]);
    expect([size, notes]).toEqual([{ x: 297, y: 100 }, []]);
  });

  it('shortens long names and labels, and starts the bars after the longest name', () => {
    const { lanes, bars } = drawn([
      ...put('v'.repeat(24)),
      ...put('v'.repeat(25), { process: 'n'.repeat(30) }),
    ]);
    expect(lanes.map(({ text }) => text)).toEqual(['p', 'n'.repeat(18)]);
    expect(bars.map(({ text }) => text)).toEqual([`put "${'v'.repeat(24)}"`, `put "${'v'.repeat(24)}…`]);
    expect(bars[0]?.x).toBeCloseTo(146.4);
    expect(bars[1]?.width).toBeCloseTo(220);
  });

  it('says what became of each operation', () => {
    const { bars } = drawn([
      ...put('1'),
      ...ending('fail', put('2')),
      ...ending('info', get(null, { process: 'q' })),
      ...get('3'),
      ...put('4'),
      ...ending('info', put('5')),
    ]);
    const end = 'Final state of this order: "1".';
    expect(bars.map(({ kind, why }) => [kind, why])).toEqual([
      [
        'placed',
        'p: put "1". Position 1 in the order. Before: nothing. After: "1". Called at 0.000 ms, returned at 1.000 ms.',
      ],
      [
        'fail',
        'p: put "2", failed. This operation did not take effect. Called at 2.000 ms, returned at 3.000 ms.',
      ],
      [
        'info',
        'q: get, outcome unknown. The result of this read is unknown. Called at 4.000 ms, never returned.',
      ],
      [
        'error',
        `p: get, read "3". The history is not linearizable once this operation returns. ${end} Called at 6.000 ms, returned at 7.000 ms.`,
      ],
      [
        'open',
        `p: put "4". This operation is not part of this order. ${end} Called at 8.000 ms, returned at 9.000 ms.`,
      ],
      [
        'info',
        'p: put "5", outcome unknown. This operation may or may not have taken effect. Called at 10.000 ms, never returned.',
      ],
    ]);
  });

  it('draws the faults of its period between the events, in rows above the processes', () => {
    const key = keyOf([...put('1'), ...get('1'), ...get('1')]);
    const svg = drawKey(key, [], undefined, null, [
      { kind: 'pause', label: 'before the first call', from: -0.8, to: -0.2 },
      { kind: 'network', label: 'around the first read', from: 1.5, to: 3.5 },
      { kind: 'crash', label: 'to the end', from: 2.5, to: Infinity },
      { kind: 'reload', label: 'A reloaded', from: 3.6, to: 3.7 },
      { kind: 'pause', label: 'after a later call', from: 6.5, to: 6.6 },
    ]);
    const faults = read<Point & { width: number; text: string }>(
      svg,
      /"><rect x="(?<x>[^"]*)" y="(?<y>[^"]*)" width="(?<width>[^"]*)" height="20"\/><text[^>]*>(?<text>[^<]*)/g,
    );
    expect(faults.map(({ text, y }) => [text, y])).toEqual([
      ['around the first read', 12],
      ['to the end', 36],
      ['A reloaded', 12],
    ]);
    const { bars, size } = shapesIn(svg);
    const edges = (shape?: { x: number; width: number }): number[] =>
      shape ? [shape.x, shape.x + shape.width] : [];
    const [from = 0, to = 0] = edges(faults[0]);
    const places = bars.flatMap(edges).map((x) => (x < from ? 'before' : x < to ? 'during' : 'after'));
    expect(places).toEqual(['before', 'before', 'during', 'during', 'after', 'after']);
    expect(bars[0]?.y).toBe(64);
    expect(edges(faults[1])[1]).toBe(size.x - 12);
  });

  it('omits a fault after its last event, even if an operation never returns', () => {
    const key = keyOf([...put('1'), ...ending('info', put('2'))]);
    expect(
      drawKey(key, [], undefined, null, [{ kind: 'pause', label: 'late', from: 8.5, to: 9 }]),
    ).not.toContain('late');
  });

  it('can be drawn without an order, and with the caller’s clock', () => {
    const key = keyOf([...put('1'), ...ending('info', call({ f: 'entries' }))]);
    expect(shapesIn(drawKey(key, [], (time) => `T${time}`)).bars.map(({ why }) => why)).toEqual([
      'p: put "1". This operation is not part of this order. Called at T0, returned at T1000000.',
      'p: entries "x", outcome unknown. The result of this read is unknown. Called at T2000000, never returned.',
    ]);
  });

  it('escapes every character that can end a text or an attribute', () => {
    expect(escapeHtml(`<a href="b" c='d'>&`)).toBe('&#60;a href=&#34;b&#34; c=&#39;d&#39;&#62;&#38;');
  });
});

describe('the picture of a long history', () => {
  const puts = (count: number): Scripted[] => times(count, (at) => put(`${at}`));
  const long = keyOf(puts(3000));

  it('is whole up to 2,000 operations', () => {
    expect(drawKey(keyOf(puts(2000)), [])).not.toContain('Operations');
  });

  it.each([
    [500, 'Operations 1 to 1,500 of 3,000', 0, 1500],
    [1500, 'Operations 501 to 2,500 of 3,000', 500, 2000],
    [2999, 'Operations 1,001 to 3,000 of 3,000', 1000, 2000],
  ])('can be centred on operation %i', (centre, text, first, count) => {
    const { notes, bars, dots, size } = shapesIn(
      drawKey(long, long.operations, undefined, long.operations[centre]),
    );
    expect([notes, size.y]).toEqual([[{ x: 12, y: 68, text }], 80]);
    expect([bars[0]?.id, bars.length, dots[0]?.number, dots.length]).toEqual([
      first,
      count,
      first + 1,
      count,
    ]);
    expect(dots.at(-1)?.radius).toBe(13);
  });

  it('ends at an error in its middle', () => {
    const { notes, bars } = drawn([...puts(10), ...get(null), ...puts(2000)]);
    expect([notes[0]?.text, bars.at(-1)?.kind]).toEqual(['Operations 1 to 11 of 2,011', 'error']);
  });

  it('gives the final state of an order that ends outside it', () => {
    const { bars } = shapesIn(drawKey(long, long.operations.slice(1), undefined, long.operations[0]));
    expect(bars[0]?.why).toContain('Final state of this order: "2999".');
  });
});

describe('a replay', () => {
  /** Describes the state before and after the last operation. */
  function lastStep(script: readonly Scripted[]): string[] {
    const key = keyOf(script);
    const last = key.operations.at(-1);
    const steps = replay(key, key.linearization ?? [], ({ id }) => id === last?.id);
    return [...steps.values()].flatMap(({ found, left }) => [found, left]);
  }
  const shared = { f: 'acquire', value: { mode: 'shared', ifAvailable: false, steal: false } };
  const putsAll = (keys: string, response?: Scripted) =>
    transact({ then: Array.from(keys, (key) => ({ put: key, value: '1' })) }, response);

  it('shows a value whole up to 80 characters', () => {
    const a = 'a'.repeat(40);
    const z = 'z'.repeat(40);
    expect(lastStep([...put(a + z), ...put(`${a}-${z}`)])).toEqual([
      `"${a}${z}"`,
      `"${a}"…"${z}" (length 81)`,
    ]);
  });

  it('lists at most ten keys', () => {
    const ten = Array.from('abcdefghij', (key) => `"${key}": "1"`).join(', ');
    expect(lastStep(putsAll('abcdefghij'))[1]).toBe(ten);
    expect(lastStep(putsAll('abcdefghijkl'))[1]).toBe(`${ten}, and 2 more`);
  });

  it('lists at most ten holders of a lock, including those whose token is unknown', () => {
    const script = [
      ...ending('info', call({ ...shared, process: 'q' })),
      ...times(10, (at) => call(shared, { value: at + 1 })),
    ];
    const key = keyOf(script);
    expect(replay(key, key.operations, () => true).get(10)).toEqual({
      position: 10,
      found: '"x" held with token unknown, 1, 2, 3, 4, 5, 6, 7, 8, 9',
      left: '"x" held with token unknown, 1, 2, 3, 4, 5, 6, 7, 8, 9, and 1 more',
    });
  });

  it('shows only the keys that an operation uses', () => {
    expect(lastStep([...putsAll('ab'), ...put(null, { key: 'b' })])).toEqual(['"b": "1"', '"b": nothing']);
    expect(lastStep(transact({}))).toEqual(['nothing', 'nothing']);
    const key = keyOf([...putsAll('ab'), ...ending('info', call({ f: 'entries', key: 'a' }))]);
    expect(replay(key, key.operations, () => true).get(1)?.found).toBe('"a": "1"');
    const other = keyOf([
      ...transact({
        then: [
          { put: 'a', value: '1' },
          { put: 'ab', value: '2' },
        ],
      }),
      ...get('1', { key: 'a' }),
    ]);
    expect(replay(other, other.operations, () => true).get(1)?.found).toBe('"a": "1"');
  });

  it('finds the revisions of writes whose responses have none', () => {
    const reads = (value: string, revision: number) =>
      call({ f: 'entries' }, { value: [{ key: 'x', value, revision }] });
    const script = [1, 2, 3].flatMap((step) => [...put(`${step}`), ...reads(`${step}`, 3 * step)]);
    expect(lastStep([...script, ...put('4')])).toEqual(['"x": "3"', '"x": "4"']);
  });
});

describe('a page', () => {
  const textOf = (html: string, tag: string): string[] =>
    [...html.matchAll(new RegExp(`<${tag}[^>]*>(.*?)</${tag}>`, 'g'))].map(([, inner = '']) =>
      unescaped(inner.replace(/<[^>]*>/g, '')),
    );

  it('has a heading and a verdict for each file and key', () => {
    const result = checked([...put('1'), ...get('1', { key: 'y' }), ...get('1')]);
    const undecided = { ...keyOf(put('1')), verdict: 'unknown', linearization: null } as const;
    const html = renderHtml([
      { file: 'a.jsonl', result },
      { file: 'b.jsonl', result: { verdict: 'unknown', operations: 1, keys: [undecided] } },
    ]);
    expect(textOf(html, 'h1')).toEqual(['a.jsonl', 'b.jsonl']);
    expect(textOf(html, 'p')).toEqual(['✗ not linearizable 3 operations', '? unknown 1 operation']);
    expect(textOf(html, 'h2')).toEqual([
      'Key "x" ✓ linearizable',
      'Key "y" ✗ not linearizable',
      'Key "x" ? unknown',
    ]);
    expect(html).toContain('class="verdict not-linearizable"');
    expect(html.match(/<div class="picture"><svg/g)).toHaveLength(3);
  });

  it('offers a choice between several longest orders, and shows the first', () => {
    const key = keyOf([...put('1'), ...put('2'), ...get(null)]);
    const failure = key.failure && {
      ...key.failure,
      longest: key.operations.slice(0, 2).map((one) => [one]),
    };
    const html = renderHtml([
      { file: '', result: { verdict: key.verdict, operations: 3, keys: [{ ...key, failure }] } },
    ]);
    expect(read(html, /data-show="(?<at>\d)" aria-pressed="(?<pressed>\w+)">(?<text>[^<]*)/g)).toEqual([
      { at: 0, pressed: 'true', text: 'longest partial order 1' },
      { at: 1, pressed: 'false', text: 'longest partial order 2' },
    ]);
    expect(html.match(/<div class="picture"[^>]*>/g)).toEqual([
      '<div class="picture">',
      '<div class="picture" hidden>',
    ]);
  });
});
