import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

// Each example is copied on its own, so it cannot import from another. The todo app's tests cover this component.
test.each(['game', 'auction'])('the %s has the same recovery component as the todo app', (name) => {
  const sourceOf = (app: string) =>
    readFileSync(new URL(`../../examples/${app}/recovery.tsx`, import.meta.url), 'utf8');
  expect(sourceOf(name)).toBe(sourceOf('todo'));
});

test('the data layer of the todo app has at most 30 lines', () => {
  const text = readFileSync(new URL('../../examples/todo/data.ts', import.meta.url), 'utf8');
  expect(text.trimEnd().split('\n').length).toBeLessThanOrEqual(30);
});
