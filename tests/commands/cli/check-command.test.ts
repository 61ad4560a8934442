import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { COMMAND_LIMIT_MS, commandLine, runCommand, type CommandResult } from '../../e2e/support/command.ts';
import { saved, SAVED_AS } from '../../support/saved-text.ts';

const ROOT = join(import.meta.dirname, '../../..');
const directory = mkdtempSync(join(tmpdir(), 'tabraft-check-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));
const LIMIT = { timeout: COMMAND_LIMIT_MS };

const GOOD = 'tests/fixtures/histories/good.jsonl';
const BAD = 'tests/fixtures/histories/bad.jsonl';
const textOfGood = readFileSync(join(ROOT, GOOD), 'utf8');

const check = (...args: string[]): Promise<CommandResult> => runCommand('check', args);

function file(name: string, content: string | Buffer): string {
  const path = join(directory, name);
  writeFileSync(path, content);
  return path;
}

/** Many writes that overlap and of which none is known, and a read of what nobody wrote. */
function hopeless(): string {
  const event = (index: number, process: string, type: string, f: string, value: string | null): string =>
    JSON.stringify({ index, time: index, process, type, f, key: 'x', value });
  const lengths = Array.from({ length: 30 }, (_, index) => index + 1);
  const lines = (['invoke', 'ok'] as const).flatMap((type, half) =>
    lengths.map((length) => event(half * 30 + length, `w${length}`, type, 'append', 'a'.repeat(length))),
  );
  // One character more than all of them together.
  lines.push(event(61, 'r', 'invoke', 'get', null), event(62, 'r', 'ok', 'get', 'a'.repeat(466)));
  return file('hopeless.jsonl', lines.join('\n'));
}

describe('npm run check', () => {
  it('a valid history is reported as linearizable, with status 0', LIMIT, async () => {
    const { status, out } = await check(GOOD);
    expect(out).toMatch(/^tests\/fixtures\/histories\/good\.jsonl: linearizable \(6 operations, \d+ ms\)\n$/);
    expect(status).toBe(0);
  });

  it(
    'an invalid history is explained with status 1, even when checked alongside a valid one',
    LIMIT,
    async () => {
      const { status, out } = await check(GOOD, BAD);
      expect(out).toContain('bad.jsonl: not linearizable (4 operations');
      expect(out).toContain('c3: get, read "1"');
      expect(status).toBe(1);
    },
  );

  it('a history of locks and transactions is explained', LIMIT, async () => {
    const { status, out } = await check('tests/fixtures/histories/lock.jsonl');
    expect(out).toContain('lock "job" with key "report": no valid order exists for the first 3 operations');
    expect(out).toContain('if "job" is held with token 7: put "report" "1", at revision 9');
    expect(out).toMatch(/do not fit into it:\n {4}c2: acquire "job", token 10\n$/);
    expect(status).toBe(1);
  });

  it('a check that times out reports unknown, with status 3', LIMIT, async () => {
    const { status, out } = await check('--time-limit', '200ms', hopeless());
    expect(out).toContain('hopeless.jsonl: unknown (31 operations');
    expect(out).toContain('the search ran out of time');
    expect(status).toBe(3);
  });

  it(
    'a history is read in any supported encoding and line ending, as JSON or JSON lines',
    LIMIT,
    async () => {
      const array = JSON.stringify(
        textOfGood
          .trimEnd()
          .split('\n')
          .map((line) => JSON.parse(line) as unknown),
        null,
        2,
      );
      const files = SAVED_AS.flatMap((how, at) => [
        file(`${at}.jsonl`, saved(textOfGood, how)),
        file(`${at}.json`, saved(array, how)),
      ]);
      const { status, out, err } = await check(...files);
      expect(err).toBe('');
      expect(out.match(/: linearizable \(6 operations/g)).toHaveLength(files.length);
      expect(status).toBe(0);
    },
  );

  it('Jepsen and Knossos histories are checked per register', LIMIT, async () => {
    const { status, out } = await check(
      ...['register', 'independent'].map((name) => `tests/fixtures/histories/${name}.edn`),
    );
    expect(out).toMatch(
      /register\.edn: linearizable \(5 operations, \d+ ms\)\n {2}each register is initially nil/,
    );
    expect(out).toContain('\n  ignored fields: :error\n');
    expect(out).toContain('independent.edn: not linearizable (4 operations');
    expect(out).toContain(
      'key "7": no valid order exists for the first 3 operations, once the call at line 7 returns',
    );
    expect(status).toBe(1);
  });

  it('invalid bytes are reported with status 2', LIMIT, async () => {
    const [first, second, third = '', ...others] = textOfGood.split('\n');
    const damaged = third.replace('"key":"x"', '"key":"ü"');
    const text = [first, second, damaged, ...others].join('\n');
    const latin = file('latin.jsonl', Buffer.from(text, 'latin1'));
    expect(await check(latin)).toMatchObject({
      status: 2,
      err: `${latin}: cannot be read: its encoding is not supported; save it as UTF-8\n`,
    });
  });

  it('an invalid history alongside an undecided one gives status 1', LIMIT, async () => {
    expect((await check('--time-limit', '200ms', hopeless(), BAD)).status).toBe(1);
  });

  it('Ctrl-C ends the command in the middle of a search', LIMIT, async () => {
    // The good one's line says that the search has begun.
    const args = commandLine('check', ['--time-limit', '10m', GOOD, hopeless()]);
    const child = spawn(process.execPath, args, { cwd: ROOT, stdio: ['ignore', 'pipe', 'inherit'] });
    await once(child.stdout, 'data');
    child.kill('SIGINT');
    expect(await once(child, 'exit')).toEqual([null, 'SIGINT']);
  });

  it('"-" reads the history from standard input', LIMIT, async () => {
    expect((await runCommand('check', ['-'], textOfGood)).out).toContain('-: linearizable');
  });

  it('a corrupt line is reported with its file, line number and reason, with status 2', LIMIT, async () => {
    const broken = file('broken.jsonl', `${textOfGood}{"index":\n`);
    expect(await check(broken)).toMatchObject({
      status: 2,
      err: `${broken}:13:10: it is not JSON: expected a value\n`,
    });
  });

  it('a missing file is reported, with status 2', LIMIT, async () => {
    const { status, err } = await check(join(directory, 'missing.jsonl'));
    expect(err).toContain('cannot be read');
    expect(status).toBe(2);
  });

  it('an empty history gets no verdict, and status 2', LIMIT, async () => {
    const empty = file('empty.jsonl', '');
    expect(await check(empty)).toMatchObject({
      status: 2,
      err: `${empty}: the history contains no operations\n`,
    });
  });

  it('a history without a successful operation gets status 2', LIMIT, async () => {
    const text = `{:process 0 :type :invoke :f :write :value 1} {:process 0 :type :fail :f :write}
      {:process 0 :type :invoke :f :read} {:process 0 :type :info :f :read}`;
    const { status, out, err } = await runCommand('check', ['--json', '-'], text);
    expect(JSON.parse(out)).toMatchObject({ verdict: 'linearizable', operations: 2 });
    expect(err).toContain('no operation succeeded');
    expect(status).toBe(2);
  });

  it('an unsupported format gets a list of the supported ones', LIMIT, async () => {
    const texts = ['process,type,f\n0,invoke,read', 'INFO  jepsen.util - 0 :invoke :read nil', '[main] read'];
    const { status, err } = await check(...texts.map((text, at) => file(`other-${at}.txt`, text)));
    expect(err.match(/JSON Lines, a JSON array, and the EDN/g)).toHaveLength(texts.length);
    expect(status).toBe(2);
  });

  it('--initial decides a history that depends on its initial value', LIMIT, async () => {
    const zero = file(
      'zero.edn',
      '{:process 0 :type :invoke :f :read} {:process 0 :type :ok :f :read :value 0}',
    );
    expect((await check(zero)).status).toBe(2);
    expect((await check('--initial', '0', zero)).status).toBe(0);
    expect((await check('--initial', '[0', zero)).err).toContain('--initial: expected one value');
  });

  it('an unsupported operation is reported with its file and line, with status 2', LIMIT, async () => {
    expect(await check('--model', 'register', GOOD)).toMatchObject({
      status: 2,
      err: `${GOOD}:5: the model register has no cas\n`,
    });
  });

  it.each([[[]], [['--model', 'queue', GOOD]], [['--time-limit', 'soon', GOOD]], [['--colour', GOOD]]])(
    'the command rejects the arguments %j with status 2',
    LIMIT,
    async (args) => {
      const { status, err } = await check(...args);
      expect([status, err.includes('See npm run check -- --help')]).toEqual([2, true]);
    },
  );

  it('--json prints the verdict as JSON, and --html draws it', LIMIT, async () => {
    const page = join(directory, 'page.html');
    const { out } = await check('--json', '--html', page, BAD);
    expect(JSON.parse(out)).toMatchObject({
      verdict: 'not linearizable',
      operations: 4,
      keys: [{ key: 'x', failure: { process: 'c3', operation: 'get, read "1"' } }],
    });
    const html = readFileSync(page, 'utf8');
    expect(html).toContain('data-error');
    expect(html).not.toMatch(/(src|href)=/);
  });

  it('--help ends with status 0', LIMIT, async () => {
    expect(await check('--help')).toMatchObject({ status: 0, err: '' });
  });
});
