import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { jsonLog, textLog } from '../../../signaling/requests/log.ts';
import { RUN_LENGTH } from '../../../src/instruments/trace/events/event.ts';
import { COMMAND_LIMIT_MS, runCommand, type CommandResult } from '../../e2e/support/command.ts';

/** Escape, CSI, delete, a carriage return, a line break, a line separator and a right-to-left override. */
const NAME = 'Ada\u001b[32m\u009b\u007f\r\n\u2028\u202e👩‍🔬';
const SHOWN = String.raw`Ada\u001b[32m\u009b\u007f\u000d\u000a\u2028\u202e` + '👩‍🔬';
const RAW = /[^\P{Cc}\n]|[\u2028\u202e]/u;

const directory = mkdtempSync(join(tmpdir(), 'tabraft-terminal-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const lines = (...events: object[]): string => events.map((event) => `${JSON.stringify(event)}\n`).join('');

function expectEscaped({ out, err }: CommandResult, times: number): void {
  expect(out + err).not.toMatch(RAW);
  expect((out + err).split(SHOWN)).toHaveLength(times + 1);
}

describe('control characters are escaped', { timeout: COMMAND_LIMIT_MS }, () => {
  const read = { time: 1, process: NAME, type: 'ok', f: 'get', key: NAME, value: NAME, [NAME]: 1 };
  const stale = lines({ ...read, type: 'invoke', value: null }, read);

  it('in the report of check', async () => {
    expectEscaped(await runCommand('check', ['-'], stale), 2);
  });

  it('in an error of check', async () => {
    expectEscaped(await runCommand('check', ['-'], lines(read)), 1);
  });

  it('in JSON output, which keeps its values', async () => {
    const { out } = await runCommand('check', ['--json', '-'], stale);
    expect(out).not.toMatch(RAW);
    expect(JSON.parse(out)).toMatchObject({ ignored: [NAME], keys: [{ key: NAME }] });
  });

  it.each(['text', 'shiviz'])('in the monitor’s %s format', async (format) => {
    const events = [
      { kind: 'send', to: 'member-b', message: 'registerQuery', facts: { epoch: 1, key: NAME } },
      { kind: 'faults', rules: [NAME], own: [NAME] },
      { kind: 'error', message: NAME },
    ].map((event, at) => {
      const seq = RUN_LENGTH + 1 + at;
      return { seq, node: 'member-a', name: 'A', time: 1e12, clock: { 'member-a': seq }, ...event };
    });
    writeFileSync(join(directory, 'A.trace.jsonl'), lines(...events));
    expectEscaped(await runCommand('monitor', ['--log-dir', directory, '--format', format]), 2);
  });

  it('in an error of the configuration', async () => {
    const file = join(directory, 'config.json');
    writeFileSync(file, JSON.stringify({ [NAME]: 1 }));
    expectEscaped(await runCommand('client', ['--config', file]), 1);
  });

  it.each([
    ['info', 'log'],
    ['warn', 'warn'],
    ['error', 'error'],
  ] as const)('in the server’s %s log', (level, method) => {
    const written = vi.spyOn(console, method).mockImplementation(() => undefined);
    onTestFinished(() => written.mockRestore());
    textLog[level](NAME);
    jsonLog[level](NAME);
    expect(written).toHaveBeenCalledTimes(2);
    expect(written.mock.calls.join()).not.toMatch(RAW);
  });

  it('by every command, because none prints to the console itself', () => {
    const folder = 'src/cli/commands';
    const files = readdirSync(folder).filter((name) => name.endsWith('.ts'));
    expect(
      files.filter((name) => /console\.(log|warn|error)/.test(readFileSync(join(folder, name), 'utf8'))),
    ).toEqual([]);
  });
});
