import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

const ROOT = join(import.meta.dirname, '../../..');

/** The lines of the file's exported object, without comments. */
function rulesIn(file: string): string[] {
  const source = readFileSync(join(ROOT, file), 'utf8');
  const [, body] =
    /^export const \w+.* = \{$([^]*?)^\};$/m.exec(source) ?? expect.fail(`${file} has no rules`);
  const code = String(body).replace(/\/\*[^]*?\*\/|\/\/.*/g, '');
  return code.split('\n').flatMap((line) => line.trim() || []);
}

test.each(['raft', 'abd'])('the explorer’s copy of the %s rules is the same as the core’s', (core) => {
  const copy = `tools/explore/shipped/${core}.ts`;
  const advice = `If you changed a rule for good, make the same change in ${copy}`;
  expect(rulesIn(`src/core/${core}/rules.ts`), advice).toEqual(rulesIn(copy));
});
