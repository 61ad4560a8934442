import { appendFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeEach, describe, expect, it } from 'vitest';
import { formatEvent, RUN_LENGTH, type TraceEvent } from '../../../src/instruments/trace/events/event.ts';
import {
  COMMAND_LIMIT_MS,
  fastCommandLine,
  runCommand,
  runNode,
  type CommandResult,
} from '../../e2e/support/command.ts';
import { id } from '../../support/core-cluster.ts';
import { RaftRun } from '../../support/raft-run.ts';
import { byNode, randomTrace } from '../../support/random-trace.ts';
import { saved, type SAVED_AS } from '../../support/saved-text.ts';
import { sleepyTrace, START_MS } from '../../support/sleepy-trace.ts';

const LIMIT = { timeout: COMMAND_LIMIT_MS };
const directories: string[] = [];
afterAll(() => {
  for (const directory of directories) rmSync(directory, { recursive: true, force: true });
});

let directory = '';
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'tabraft-monitor-'));
  directories.push(directory);
});

const monitor = (...args: string[]): Promise<CommandResult> =>
  runCommand('monitor', ['--log-dir', directory, ...args]);

const linesOf = (events: readonly TraceEvent[]): string =>
  events.map((event) => `${formatEvent(event)}\n`).join('');

function writeTraces(events: readonly TraceEvent[]): void {
  for (const [node, own] of byNode(events))
    writeFileSync(join(directory, `${node.slice(7, 8)}.trace.jsonl`), linesOf(own));
}

const { events } = randomTrace({ seed: 4, nodes: 3, events: 200, maxSkewMs: 5000 });

describe('npm run monitor', () => {
  it('traces are merged, and clocks that differ are reported', LIMIT, async () => {
    writeTraces(events);
    const { status, out, err } = await monitor();
    expect(out.trimEnd().split('\n')).toHaveLength(events.length);
    expect(err).toContain('200 events from 3 nodes, 0 log messages, in 3 files');
    expect(err).toMatch(/Clock of [ABC] in run \d: \d+\.\d{3} ms (ahead|behind), ± [\d.]+ ms; corrected/);
    expect(err).not.toMatch(/MISSING|DAMAGED|VIOLATED/);
    expect(status).toBe(0);
  });

  it('the directory can be an argument, but cannot be named twice', LIMIT, async () => {
    writeTraces(events);
    expect((await runCommand('monitor', [directory])).err).toContain('200 events from 3 nodes');
    expect(await monitor(directory)).toMatchObject({
      status: 2,
      err: expect.stringContaining('not both') as unknown,
    });
  });

  it('the report uses the singular for a count of one', LIMIT, async () => {
    writeTraces(events.slice(0, 1));
    const { err } = await monitor();
    expect(err).toContain('1 event from 1 node, 0 log messages, in 1 file\n');
    expect(err).toContain(': 1 event in 1 run\n');
  });

  it('a terminal gets only the report, unless a format is given', LIMIT, async () => {
    writeTraces(events);
    const inTerminal = async (...args: string[]): Promise<CommandResult> => {
      const command = await fastCommandLine('monitor', ['--log-dir', directory, ...args]);
      return runNode(
        ['--import', 'data:text/javascript,process.stdout.isTTY=true', ...command],
        process.env,
        '',
      );
    };
    const { status, out, err } = await inTerminal();
    expect([status, out]).toEqual([0, '']);
    expect(err).toMatch(/add --format text.*\n\nVerdict: unknown\. .*\n$/);
    expect(await inTerminal('--format', 'text')).toEqual(await monitor());
  });

  it.each([
    ['', ''],
    ['{"half\n', ' It is incomplete, and a gap can hide a violation.'],
  ])('the last line says how much was checked, if a trace ends with %j', LIMIT, async (end, caveat) => {
    const seq = RUN_LENGTH + 1;
    const head = { seq, node: id('A'), name: 'A', time: START_MS, clock: { [id('A')]: seq } };
    writeTraces([{ ...head, kind: 'role', role: 'leader', term: 1 }]);
    appendFileSync(join(directory, 'A.trace.jsonl'), end);
    const { out } = await monitor('--output', join(directory, 'merged.txt'));
    expect(out).toContain('HOLDS means');
    expect(out.split('\n').at(-2)).toBe(
      `Verdict: the trace violates no invariant (1 of 6 checked).${caveat}`,
    );
  });

  it('the last line says so if the trace is too long for a comparison', LIMIT, async () => {
    const run = new RaftRun(1, 0);
    const deposed = run.join('A');
    const successor = run.join('B');
    run.takeRole(deposed, 'leader', 1);
    for (const node of [deposed, successor]) run.append(node, [1]);
    for (let term = 2; term < 20; term += 1) run.takeRole(successor, 'leader', term);
    run.commit(deposed, 1);
    writeTraces(run.events.map((event) => ({ ...event, clock: { [event.node]: event.seq } })));
    const { out } = await monitor('--output', join(directory, 'merged.txt'));
    expect(out).toMatch(
      /violates no invariant .* too far apart to be compared, which can hide a violation\.\n$/,
    );
  });

  it(
    'traces and logs are read with any line ending, and UTF-16 is skipped with the cause',
    LIMIT,
    async () => {
      writeTraces(events);
      const log = '2026-11-28T01:00:00.000Z info one\nmore\n2026-11-28T01:00:01.000Z info two\n';
      writeFileSync(join(directory, 'A.log'), log);
      const plain = await monitor();
      const resave = (name: string, how: (typeof SAVED_AS)[number]): void => {
        const file = join(directory, name);
        writeFileSync(file, saved(readFileSync(file, 'utf8'), how));
      };
      resave('A.trace.jsonl', 'UTF-8 with CRLF');
      resave('B.trace.jsonl', 'UTF-8 with a byte-order mark');
      resave('C.trace.jsonl', 'UTF-8 with lone CR');
      resave('A.log', 'UTF-8 with CRLF');
      expect(await monitor()).toEqual(plain);
      expect(plain.out).toContain('more');

      resave('A.trace.jsonl', 'UTF-16 with a byte-order mark and CRLF');
      writeFileSync(join(directory, 'A.log'), log, 'utf16le');
      const { err } = await monitor();
      for (const name of ['A.trace.jsonl', 'A.log'])
        expect(err).toContain(`${name}: its encoding is not supported; save it as UTF-8.`);
      expect(err).not.toContain('not JSON');
    },
  );

  it('a device’s sleep is reported, and its events are placed at the correct time', LIMIT, async () => {
    const sleeps = [{ at: 3000, ms: 60_000 }];
    const slept = sleepyTrace([{ name: 'A' }, { name: 'B', sleeps }, { name: 'C' }], 65_900);
    writeTraces(slept.events);
    const { out, err } = await monitor();
    expect(err).toMatch(
      /Clock of B in run 1 from event 1:\d+ on: (59999|60000)\.\d{3} ms behind, ± [\d.]+ ms; corrected/,
    );
    expect(err.match(/Clock of/g)).toHaveLength(1);
    // In seconds. Nobody can tell when B did what it did before it heard that it was late.
    const times = out.split('\n').flatMap((line) => {
      return /^\S+Z B /.test(line) ? [(Date.parse(`${line.slice(0, 23)}Z`) - START_MS) / 1000] : [];
    });
    expect(times.filter((time) => time > 3 && time < 63).length).toBeLessThan(5);
    expect(times.filter((time) => time >= 63).length).toBeGreaterThan(100);
  });

  it('a log message with an impossible time is reported, and the rest is read', LIMIT, async () => {
    writeTraces(events);
    const lines = ['2026-11-28T01:00:00.000Z', '2026-13-45T01:00:00.000Z', '2026-11-28T01:00:01.000Z'];
    writeFileSync(join(directory, 'A.log'), lines.map((time, at) => `${time} info message ${at}\n`).join(''));
    const { status, out, err } = await monitor();
    expect(out).toContain('message 0');
    expect(out).toContain('message 2');
    expect(err).toMatch(/DAMAGED.*A\.log:2.*invalid timestamp 2026-13-45/);
    expect(status).toBe(0);
  });

  it('an event in several files is deduplicated, and the output is a complete trace', LIMIT, async () => {
    writeTraces(events);
    writeFileSync(join(directory, 'all.trace.jsonl'), linesOf(events.slice(50, 120)));
    const output = join(directory, 'merged.jsonl');
    const { status, out } = await monitor('--output', output, '--format', 'jsonl', '--json');
    expect(JSON.parse(out)).toMatchObject({
      events: 200,
      repeated: 70,
      misplaced: 0,
      contradictions: 0,
      gaps: [],
    });
    expect(readFileSync(output, 'utf8').trimEnd().split('\n')).toHaveLength(200);
    expect(existsSync(`${output}.part`)).toBe(false);
    expect(status).toBe(0);
  });

  it(
    'a corrupt line is reported by file and line, and a missing event by sequence number',
    LIMIT,
    async () => {
      writeTraces(events.filter(({ node, seq }) => node !== id('A') || seq !== RUN_LENGTH + 4));
      const file = join(directory, 'B.trace.jsonl');
      const lines = readFileSync(file, 'utf8').split('\n');
      writeFileSync(file, [...lines.slice(0, 3), '{"half', ...lines.slice(3)].join('\n'));
      const { status, err } = await monitor();
      expect(err).toContain(`DAMAGED: ${file}:4: it is not JSON`);
      expect(err).toContain('MISSING: event 1:4 of A');
      expect(err).toMatch(/MISSING marks .*DAMAGED marks .*An event number/s);
      expect(status).toBe(0);
    },
  );

  it('log messages are ordered by time, and multi-line messages stay intact', LIMIT, async () => {
    const last = events.at(-1);
    if (last === undefined) throw new Error('there are events');
    writeTraces(events);
    writeFileSync(
      join(directory, 'A.log'),
      '  of nothing\n2026-01-01T00:00:00.000Z info first\n2026-01-02T00:00:00.000Z error Error: last\n    at one\n    at two\n',
    );
    const { out, err } = await monitor();
    const merged = out.trimEnd().split('\n');
    expect(merged[0]).toBe('2026-01-01T00:00:00.000000Z A       log  info: first');
    expect(merged.slice(-3)).toEqual([
      '2026-01-02T00:00:00.000000Z A       log  error: Error: last',
      '        at one',
      '        at two',
    ]);
    expect(err).toContain('200 events from 3 nodes, 2 log messages, in 4 files');
    expect(err).toContain(
      `DAMAGED: ${join(directory, 'A.log')}:1: no timestamp, and no previous message to continue`,
    );
  });

  it('a broken invariant is reported with its events, and gives status 1', LIMIT, async () => {
    writeTraces(events);
    for (const name of ['A', 'B']) {
      const own = byNode(events).get(id(name)) ?? [];
      const before = own.at(-1);
      if (before === undefined) throw new Error('each node has events');
      const seq = before.seq + 1;
      const clock = { ...before.clock, [id(name)]: before.seq + 1 };
      const { node, time } = before;
      const lead: TraceEvent = { seq, node, name, time, clock, kind: 'role', role: 'leader', term: 7 };
      appendFileSync(join(directory, `${name}.trace.jsonl`), `${formatEvent(lead)}\n`);
    }
    const { status, err } = await monitor();
    expect(err).toMatch(
      /election safety \(§5\.2.*\): VIOLATED\n {2}[AB] and [AB] are both leaders in term 7\n( {4}2026\S+ [AB] \d+:\d+\n){2}/,
    );
    expect(err).toMatch(/\nVerdict: the trace violates 1 invariant: election safety\.\n$/);
    expect(status).toBe(1);
  });

  it('exports are read under any name, even if they overlap or were reformatted', LIMIT, async () => {
    writeFileSync(join(directory, 'trace-2027-01-01T101500.000Z (1).jsonl'), linesOf(events.slice(0, 120)));
    writeFileSync(
      join(directory, 'second half.txt'),
      `\n${linesOf(events.slice(80)).replaceAll('":', '": ')}`,
    );
    writeFileSync(join(directory, 'history.jsonl'), '{"time":1,"process":1,"type":"invoke"}\n');
    const { status, err } = await monitor();
    expect(err).toContain('200 events from 3 nodes, 0 log messages, in 2 files');
    expect(err).not.toMatch(/MISSING|DAMAGED|Skipped/);
    expect(status).toBe(0);
  });

  it('an export is merged with node traces, and skipped files are listed', LIMIT, async () => {
    writeTraces(events.slice(0, 100));
    writeFileSync(join(directory, 'trace-2027-01-01T101500.000Z.jsonl'), linesOf(events.slice(100, 150)));
    writeFileSync(join(directory, 'trace-2027-01-01T101500.000Z.text'), 'A becomes the leader\n');
    writeFileSync(join(directory, 'merged.jsonl'), linesOf(events));
    writeFileSync(join(directory, 'trace.jsonl'), JSON.stringify(events));
    const { err } = await monitor();
    expect(err).toContain('trace.jsonl: expected one trace event per line');
    expect(err).toContain('150 events from 3 nodes, 0 log messages, in 4 files');
    expect(err).toContain('merged.jsonl: it may be from an earlier merge');
    expect(err).toContain('.text: this format cannot be checked. Export the trace as jsonl.');
  });

  it('exports of different clusters are never merged', LIMIT, async () => {
    const exportLeader = (day: number, name: string, term: number, peer: string): void => {
      const seq = RUN_LENGTH + 1;
      const clock = { [id(name)]: seq, [id(peer)]: seq };
      const lead: TraceEvent = {
        seq,
        node: id(name),
        name,
        time: START_MS,
        clock,
        kind: 'role',
        role: 'leader',
        term,
      };
      writeFileSync(join(directory, `trace-2027-01-0${day}.jsonl`), linesOf([lead]));
    };
    exportLeader(1, 'D', 1, 'D');
    exportLeader(2, 'E', 1, 'F');
    const separate = await monitor();
    expect(separate.err).toMatch(/01\.jsonl has no node in common with .*02\.jsonl/);
    expect(separate.status).toBe(2);

    // A third export links the two, so the leaders of term 1 are in one cluster.
    exportLeader(3, 'F', 2, 'D');
    expect((await monitor()).status).toBe(1);

    writeTraces(events);
    const { status, err } = await monitor();
    expect(err.match(/Skipped .* no node in common/g)).toHaveLength(3);
    expect(status).toBe(0);
  });

  it('a directory without traces is rejected with status 2', LIMIT, async () => {
    const { status, out, err } = await monitor();
    expect([status, out]).toEqual([2, '']);
    expect(err).toContain(`${directory} has no NAME.trace.jsonl`);
  });

  it.each([
    [['--format', 'pdf'], "'pdf' is invalid. Expected one of text, jsonl, shiviz, html"],
    [['--json'], '--json requires --output'],
    [['--log-dir', 'no-such-directory'], 'There is no directory'],
  ])('the command rejects %j', LIMIT, async (args, reason) => {
    expect((await monitor(...args)).err).toContain(reason);
  });

  it('an output that cannot be written is reported', LIMIT, async () => {
    writeFileSync(join(directory, 'A.trace.jsonl'), '');
    expect((await monitor('--output', join(directory, 'none', 'merged'))).err).toContain('cannot be written');
  });

  it('--help ends with status 0', LIMIT, async () => {
    expect(await monitor('--help')).toMatchObject({ status: 0, err: '' });
  });
});
