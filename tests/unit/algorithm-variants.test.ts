import { transformSync } from 'esbuild';
import { expect, test } from 'vitest';
import { HELD_OUT } from '../fixtures/algorithms/held-out.ts';
import { CLASSIC, CORRECT, OTHER } from '../fixtures/algorithms/variants.ts';

// An edit that no longer matches its module throws during the import.
test('every variant of an algorithm parses, and differs from all others', () => {
  const variants = [CORRECT, CLASSIC, OTHER, HELD_OUT].flatMap((group) => Object.entries(group));
  const programs = variants.map(([name, text]) => transformSync(text, { sourcefile: name }).code);
  expect(new Set(programs).size).toBe(variants.length);
});
