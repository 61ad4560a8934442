import { expect, test } from 'vitest';
import { shellWord } from '../../../../src/cli/commands/usage.ts';

test.each([
  ['linux', 'logs/A.recording.jsonl', 'logs/A.recording.jsonl'],
  ['darwin', "Ada's logs/$1.json", `'Ada'\\''s logs/$1.json'`],
  ['linux', 'http://localhost/?a&b', "'http://localhost/?a&b'"],
  ['win32', 'C:\\My logs\\a.json', '"C:\\My logs\\a.json"'],
] as const)('a command printed for %s quotes %s as one argument', (platform, text, word) => {
  expect(shellWord(text, platform)).toBe(word);
});
