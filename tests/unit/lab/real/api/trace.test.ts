import { describe, expect, it } from 'vitest';
import { createTrace } from '../../../../../src/lab/real/api/create-api.ts';
import type { TraceDeps } from '../../../../../src/lab/real/api/trace-reader.ts';
import { formatEvent, RUN_LENGTH } from '../../../../../src/instruments/trace/events/event.ts';
import { parseTrace } from '../../../../../src/instruments/trace/events/lines.ts';
import { id } from '../../../../support/core-cluster.ts';

const BEGIN = Date.UTC(2026, 10, 28);
const PAGE = 10;
const PAGES = 100;

/** A node that has done something once a second, and gives away ten events at a time. */
function nodeOf(name: string, asked: string[]) {
  const lines = Array.from({ length: PAGE * PAGES }, (_, at) => {
    const seq = RUN_LENGTH + at + 1;
    const header = { seq, node: id(name), name, time: BEGIN + 1000 * at, clock: { [id(name)]: seq } };
    return `${formatEvent({ ...header, kind: 'campaign' })}\n`;
  });
  return (after: number) => {
    asked.push(name);
    const first = Math.max(0, after - RUN_LENGTH);
    const page = lines.slice(first, first + PAGE);
    return { lines: page.join(''), next: page.length === 0 ? null : RUN_LENGTH + first + page.length };
  };
}

/** `known`: of this time and later the page has seen what the nodes did. */
function setup(known: number) {
  const asked: string[] = [];
  const own = nodeOf('A', asked);
  const other = nodeOf('B', asked);
  const deps: TraceDeps = {
    node: () => ({}) as never,
    isEnabled: true,
    page: (after) => Promise.resolve(own(after)),
    self: () => ({ id: id('A'), name: 'A' }),
    members: () => ['A', 'B'].map((name) => ({ id: id(name), name })),
    lastBefore: (member, time) => {
      const at = Math.ceil((time - BEGIN) / 1000) - 1;
      const event = { node: id(member.slice(7, 8)), seq: RUN_LENGTH + at + 1, time: BEGIN + 1000 * at };
      return time < known ? null : event;
    },
    firstAfter: (member, time) => {
      const at = Math.floor((time - BEGIN) / 1000) + 1;
      const event = { node: id(member.slice(7, 8)), seq: RUN_LENGTH + at + 1, time: BEGIN + 1000 * at };
      return time < known ? null : event;
    },
    call: (_member, _method, [after]) =>
      Promise.resolve({ kind: 'answered', answer: other(after as number) }),
    onWarning: (text) => asked.push(text),
  };
  return { trace: createTrace(deps), asked, deps };
}

describe('a trace export', () => {
  const span = { from: BEGIN + 500_000, to: BEGIN + 503_000 };

  it('contains only the requested time range, and reads little else', async () => {
    const { trace, asked } = setup(BEGIN);
    const { events } = parseTrace(await trace.export('jsonl', 'cluster', span));
    const times = events.filter(({ name }) => name === 'B').map(({ time }) => (time - BEGIN) / 1000);
    expect(times).toEqual([500, 501, 502, 503]);
    expect(events).toHaveLength(8);
    expect(asked.filter((name) => name === 'A').length).toBeLessThanOrEqual(3);
    expect(asked.filter((name) => name === 'B').length).toBeLessThanOrEqual(3);
  });

  it('reads from the start if the page has seen no event before the range', async () => {
    const { trace, asked } = setup(BEGIN + 600_000);
    const { events } = parseTrace(await trace.export('jsonl', 'node', span));
    expect(events).toHaveLength(4);
    expect(asked.length).toBeGreaterThan(PAGES / 2);
  });

  it('contains everything if no range is given, and rejects a reversed range', async () => {
    const { trace } = setup(BEGIN);
    expect(parseTrace(await trace.export('jsonl', 'cluster')).events).toHaveLength(2 * PAGE * PAGES);
    const backwards = trace.export('jsonl', 'node', { from: span.to, to: span.from });
    await expect(backwards).rejects.toThrow('span: expected { from, to }, where from is not after to');
  });
});

it('a tab whose member another tab has taken over exports the cluster, but has no node to export', async () => {
  const trace = createTrace({
    ...setup(BEGIN).deps,
    self: () => null,
    members: () => [{ id: id('B'), name: 'B' }],
  });
  expect(parseTrace(await trace.export('jsonl', 'cluster')).events).toHaveLength(PAGE * PAGES);
  await expect(trace.export('jsonl', 'node')).rejects.toThrow('no running node');
});

it('an unreadable own trace fails a node export, and is reported as missing from a cluster export', async () => {
  const { deps, asked } = setup(BEGIN);
  const trace = createTrace({ ...deps, page: () => Promise.reject(new Error('It is gone.')) });
  await expect(trace.export('jsonl', 'node')).rejects.toThrow('It is gone.');
  expect(parseTrace(await trace.export('jsonl', 'cluster')).events).toHaveLength(PAGE * PAGES);
  expect(asked).toContain('A’s trace is missing from the export: It is gone.');
});

it('an export rejects if tracing is off', async () => {
  const trace = createTrace({ ...setup(BEGIN).deps, isEnabled: false });
  await expect(trace.export('jsonl', 'cluster')).rejects.toThrow('keeps no trace');
});

it('an export ends although the nodes record faster than it reads', async () => {
  const { deps } = setup(BEGIN);
  const runningAhead = (name: string) => (after: number) => ({
    ...nodeOf(name, [])(after),
    newest: Math.max(after, RUN_LENGTH) + 3 * PAGE,
  });
  const trace = createTrace({
    ...deps,
    page: (after) => Promise.resolve(runningAhead('A')(after)),
    call: (_member, _method, [after]) =>
      Promise.resolve({ kind: 'answered', answer: runningAhead('B')(after as number) }),
  });
  expect(parseTrace(await trace.export('jsonl', 'cluster')).events).toHaveLength(2 * 3 * PAGE);
});

describe('a lone node whose device slept for an hour', () => {
  const HOUR_MS = 3_600_000;
  const details = [{ kind: 'campaign' }, { kind: 'gap', ms: HOUR_MS + 1000 }, { kind: 'campaign' }] as const;
  const events = details.map((detail, at) => {
    const seq = RUN_LENGTH + at + 1;
    return { seq, node: id('A'), name: 'A', time: BEGIN + 1000 * at, clock: { [id('A')]: seq }, ...detail };
  });
  const tracePage = (after: number) => {
    const lines = events.filter(({ seq }) => seq > after).map((event) => `${formatEvent(event)}\n`);
    return Promise.resolve({ lines: lines.join(''), next: null });
  };

  it.each([
    ['once', 0],
    ['for the second time', HOUR_MS],
  ])('%s exports its last seconds before the page has seen them', async (_, earlierMs) => {
    const trace = createTrace({
      ...setup(BEGIN).deps,
      page: tracePage,
      lastBefore: () => ({ node: id('A'), seq: RUN_LENGTH + 1, time: BEGIN + earlierMs }),
      firstAfter: () => null,
    });
    const now = BEGIN + earlierMs + HOUR_MS + 2500;
    const exported = parseTrace(await trace.export('jsonl', 'node', { from: now - 5000, to: now }));
    expect(exported.events.map(({ kind }) => kind)).toEqual(['gap', 'campaign']);
  });
});
