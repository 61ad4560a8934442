import { expect, it } from 'vitest';
import { interruptEveryStep, type Attempt } from '../../support/interrupt.ts';

/** Replaces a file in two steps, and checks that one version survives. */
function replaceFile(order: readonly ('write' | 'delete')[]): (attempt: Attempt<string>) => Promise<void> {
  return ({ step }) => {
    const files = new Set(['old']);
    for (const name of order) {
      if (step(name) !== null) break;
      if (name === 'write') files.add('new');
      else files.delete('old');
    }
    return files.size > 0 ? Promise.resolve() : Promise.reject(new Error('No file is left.'));
  };
}

it('the helper tries each fault at each step', async () => {
  const result = await interruptEveryStep(['crash', 'full-disk'], replaceFile(['write', 'delete']));
  expect(result).toEqual({ steps: ['write', 'delete'], points: 4 });
});

it('a violation names its fault and step', async () => {
  await expect(interruptEveryStep(['crash'], replaceFile(['delete', 'write']))).rejects.toThrow(
    'With crash at step 2 of 2 (write): No file is left.',
  );
});

it('the helper rejects an operation that it cannot interrupt', async () => {
  await expect(interruptEveryStep(['crash'], replaceFile([]))).rejects.toThrow('no storage step');
  await expect(
    interruptEveryStep(['crash'], (attempt) => replaceFile(attempt.fault === null ? ['write'] : [])(attempt)),
  ).rejects.toThrow('not deterministic');
});
