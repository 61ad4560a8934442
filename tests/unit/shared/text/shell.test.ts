import { execFileSync } from 'node:child_process';
import { parseArgs } from 'node:util';
import { expect, test } from 'vitest';
import { shellOf, shellOption, shellWord } from '../../../../src/shared/text/shell.mjs';

test.each([
  ['posix', 'logs/A.recording.jsonl', 'logs/A.recording.jsonl'],
  ['posix', 'write,crash', 'write,crash'],
  ['posix', "Ada's logs/$1.json", `'Ada'\\''s logs/$1.json'`],
  ['posix', 'http://localhost/?a&b', "'http://localhost/?a&b'"],
  ['powershell', 'C:\\My logs\\a.json', '"C:\\My logs\\a.json"'],
  ['powershell', 'write,crash', '"write,crash"'],
  ['powershell', "Ada's $site", "'Ada''s $site'"],
  ['powershell', 'Ada’s “site”', "'Ada’’s “site”'"],
  ['cmd', 'C:\\My logs\\a.json', '"C:\\My logs\\a.json"'],
  ['cmd', 'C:\\My $site\\', '"C:\\My $site\\\\"'],
  ['cmd', 'a%PATH%b', '"a"^%"PATH"^%"b"'],
  ['cmd', '"a&b"', '"""a&b"""'],
] as const)('a command printed for %s quotes %s as one argument', (shell, text, word) => {
  expect(shellWord(text, shell)).toBe(word);
});

test.skipIf(process.platform === 'win32')('sh reads every pair of special characters back unchanged', () => {
  const characters = Array.from(' \t\n!"#$%&\'()*,-./:;<=>?@[\\]^`{|}~aé');
  const texts = ['', ...characters, ...characters.flatMap((first) => characters.map((next) => first + next))];
  const script = `printf '%s\\0' ${texts.map((text) => shellWord(text, 'posix')).join(' ')}`;
  expect(execFileSync('sh', ['-c', script], { encoding: 'utf8' }).split('\0').slice(0, -1)).toEqual(texts);
});

test('a value that starts with a dash stays the value of its option', () => {
  const args = shellOption('--serve', '-site', 'posix').split(' ');
  expect(parseArgs({ args, options: { serve: { type: 'string' } } }).values.serve).toBe('-site');
});

test('an option’s value is quoted for the given shell', () => {
  expect(shellOption('--file', 'a b', 'posix')).toBe("--file 'a b'");
  expect(shellOption('--file', 'a b', 'cmd')).toBe('--file "a b"');
});

test('the shell defaults to that of the running process', () => {
  const { platform } = process;
  Object.defineProperty(process, 'platform', { value: 'win32' });
  try {
    expect(shellOf()).toBe(shellOf({ platform: 'win32', env: process.env }));
  } finally {
    Object.defineProperty(process, 'platform', { value: platform });
  }
});

const USERPROFILE = 'C:\\Users\\Ada';
const SYSTEM_MODULES = 'C:\\Program Files\\WindowsPowerShell\\Modules';

test.each([
  ['posix', 'darwin', {}],
  ['posix', 'win32', { USERPROFILE, PSModulePath: SYSTEM_MODULES, MSYSTEM: 'MINGW64' }],
  ['cmd', 'win32', { USERPROFILE, PSModulePath: SYSTEM_MODULES }],
  ['cmd', 'win32', {}],
  ['powershell', 'win32', { USERPROFILE, PSModulePath: `${USERPROFILE}\\Documents\\PowerShell\\Modules` }],
])('the shell is %s on %s with %j', (shell, platform, env) => {
  expect(shellOf({ platform, env })).toBe(shell);
});
