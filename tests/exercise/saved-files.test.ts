import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { shellOption } from '../../src/shared/text/shell.mjs';
import { compile, load } from '../../tools/exercise/solution/file.ts';
import { filledIn, UNUSUAL } from './answers.ts';
import { command, temporaryFolder } from './support.ts';

const SOURCE = filledIn(UNUSUAL);
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');

function saved(name: string, contents: string | Buffer, folder = temporaryFolder()): string {
  writeFileSync(join(folder, name), contents);
  return join(folder, name);
}

async function functionsIn(file: string): Promise<string[]> {
  return Object.values(load((await compile(file)).code)).map(String);
}

test.each([
  ['with .txt appended', 'rules.ts.txt', SOURCE],
  ['without an extension', 'rules', SOURCE],
  ['with the extension in capitals', 'RULES.TS', SOURCE],
  ['as .js, with its types', 'rules.js', SOURCE],
  ['in UTF-16', 'rules.ts', utf16(`\uFEFF${SOURCE.replaceAll('\n', '\r\n')}`)],
  ['in big-endian UTF-16', 'rules.txt', utf16(`\uFEFF${SOURCE}`).swap16()],
  ['in Windows-1252', 'rules.ts', Buffer.from(SOURCE.replaceAll('─', '-'), 'latin1')],
  ['with CR line endings', 'rules.ts', SOURCE.replaceAll('\n', '\r')],
])('a file saved %s has the same rules as a clean one', async (_, name, contents) => {
  const clean = await functionsIn(saved('rules.ts', SOURCE));
  expect(clean).toHaveLength(12);
  expect(await functionsIn(saved(name, contents))).toEqual(clean);
});

test('imported files are decoded too, and keep their own type', async () => {
  const folder = temporaryFolder();
  saved('helper.ts', utf16('\uFEFFexport const one: number = 1;'), folder);
  saved('data.json', utf16('\uFEFF{ "two": 2 }'), folder);
  const source = "export { one } from './helper.ts'; export { two } from './data.json';";
  expect(await functionsIn(saved('rules.txt', source, folder))).toEqual(['1', '2']);
});

test.each([
  ['rich text', '{\\rtf1\\ansi export function'],
  ['a word processor document', 'PK\x03\x04'],
])('a file that is %s is rejected with advice', async (_, bytes) => {
  await expect(compile(saved('rules.ts', Buffer.from(bytes, 'latin1')))).rejects.toThrow(
    'saved as plain text in UTF-8',
  );
});

test('a submission in UTF-16 passes, and the suggested command runs tabs on that file', async () => {
  const file = saved('$rules.ts.txt', utf16(`\uFEFF${SOURCE}`));
  const { status, output } = await command(['reads', '--file', file]);
  expect(output).toContain(`npm run exercise -- tabs ${shellOption('--file', file)}`);
  expect(status).toBe(0);
});

test('the error for a missing file mentions a hidden .txt extension', async () => {
  const file = saved('rules.ts.txt', SOURCE);
  await expect(command(['--file', file.slice(0, -4)])).rejects.toThrow(`but there is ${file}`);
});
