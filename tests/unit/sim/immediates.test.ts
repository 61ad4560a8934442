import { expect, it } from 'vitest';
import { batchedImmediates } from '../../../src/sim/threads/immediates.ts';

it('batched tasks run in order, each after all microtasks of the one before', async () => {
  const nextTask = batchedImmediates();
  const numbers = Array.from({ length: 100 }, (_, at) => at);
  const seen: string[] = [];
  await Promise.all(
    numbers.map(async (number) => {
      await new Promise<void>(nextTask);
      seen.push(`start ${number}`);
      for (let hop = 0; hop < 10; hop += 1) await Promise.resolve();
      seen.push(`end ${number}`);
    }),
  );
  expect(seen).toEqual(numbers.flatMap((number) => [`start ${number}`, `end ${number}`]));
});
