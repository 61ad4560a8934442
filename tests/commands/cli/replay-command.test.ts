import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { COMMAND_LIMIT_MS, runCommand } from '../../e2e/support/command.ts';
import { saved, type SAVED_AS } from '../../support/saved-text.ts';

const LIMIT = { timeout: COMMAND_LIMIT_MS };
const directory = mkdtempSync(join(tmpdir(), 'tabraft-replay-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const recording = readFileSync(
  join(import.meta.dirname, '../../replays/three-tabs-A.recording.jsonl'),
  'utf8',
);

function file(name: string, text: string, how: (typeof SAVED_AS)[number] = 'UTF-8'): string {
  const path = join(directory, name);
  writeFileSync(path, saved(text, how));
  return path;
}

describe('npm run replay', () => {
  it('replays a recording saved as UTF-16 or with other line endings', LIMIT, async () => {
    const files = [
      file('a', recording, 'UTF-16 with a byte-order mark and CRLF'),
      file('b', recording, 'UTF-8 with lone CR'),
    ];
    const { status, out, err } = await runCommand('replay', files);
    expect(err).toBe('');
    expect(out.match(/: the same as recorded/g)).toHaveLength(files.length);
    expect(status).toBe(0);
  });

  it('says how to replay a recording of another release', LIMIT, async () => {
    const old = file('old', recording.replace(/"version":\d+/, '"version":8'));
    const { status, err } = await runCommand('replay', [old]);
    expect(err).toMatch(/:1: only recordings of version \d+ .* with the release that made them\n$/);
    expect(status).toBe(1);
  });

  it('reports the line, column and cause of invalid JSON', LIMIT, async () => {
    const lines = recording.split('\n');
    const damaged = file('damaged', [lines[0], '{"type":"state",}', ...lines.slice(2)].join('\n'));
    const { status, err } = await runCommand('replay', [damaged]);
    expect(err).toBe(
      `${damaged}:2:17: it is not JSON: expected a name in double quotes. Is it a recording?\n`,
    );
    expect(status).toBe(1);
  });
});
