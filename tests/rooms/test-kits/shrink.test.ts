import { expect, test } from 'vitest';
import { shrink } from '../../../src/rooms/test-kits/simulated/shrink.ts';

async function shrunk(count: number, needed: readonly number[], endedAtMs = 1000) {
  let replays = 0;
  const { smallest, isMinimal } = await shrink(
    { numbers: Array.from({ length: count }, (_, at) => at + 1), endedAtMs },
    (keep) => ((replays += 1), Promise.resolve({ numbers: [...keep], endedAtMs })),
    ({ numbers }) => needed.every((number) => numbers.includes(number)),
  );
  return { numbers: smallest.numbers, isMinimal, replays };
}

test('a failure is shrunk to the faults that it needs', async () => {
  expect(await shrunk(12, [3, 11])).toMatchObject({ numbers: [3, 11], isMinimal: true });
  expect(await shrunk(12, [])).toEqual({ numbers: [], isMinimal: true, replays: 1 });
});

test('the replays are bounded in number and in virtual time', async () => {
  const all = Array.from({ length: 40 }, (_, at) => at + 1);
  expect(await shrunk(40, all)).toEqual({ numbers: all, isMinimal: false, replays: 24 });
  expect(await shrunk(40, all, 600_000)).toMatchObject({ isMinimal: false, replays: 2 });
});
