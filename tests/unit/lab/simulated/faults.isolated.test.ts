import { expect, test, vi } from 'vitest';
import { SimulatedController } from '../../../../src/lab/simulated/controller.ts';

/** Lets so much virtual time pass. */
async function run({ player }: SimulatedController, ms: number): Promise<void> {
  player.speed = 1;
  for (let passed = 0; passed < ms; passed += 50) {
    await player.onFrame(50);
    await new Promise((resolve) => setImmediate(resolve));
  }
}

test('the swizzle preset runs its steps in virtual time', async ({ onTestFinished }) => {
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const controller = new SimulatedController('');
  const { faults } = controller.api;
  await run(controller, 1000);
  const swizzle = faults.preset('swizzle');
  await vi.waitUntil(async () => (await faults.list()).length > 0);
  await vi.advanceTimersByTimeAsync(10_000);
  await run(controller, 250);
  const clogged = [];
  for (let step = 0; step < 7; step += 1) {
    clogged.push((await faults.list()).length / 2);
    await run(controller, 500);
  }
  expect(clogged).toEqual([1, 2, 3, 2, 1, 0, 0]);
  expect(await swizzle).toHaveLength(6);
});

test('duplicates account for any excess of delivered over sent messages', async () => {
  let explained = 0;
  for (let seed = 1; seed <= 12; seed += 1) {
    const controller = new SimulatedController('');
    const setup = { kind: 'seed', seed, nodes: 3, algorithm: 'raft', mutant: null } as const;
    await controller.perform({ do: 'start', setup });
    await controller.player.seek(10_000);
    const links = await controller.api.faults.links();
    expect(links.filter(({ sent, duplicated, delivered }) => delivered > sent + duplicated)).toEqual([]);
    explained += links.filter(({ sent, delivered }) => delivered > sent).length;
  }
  expect(explained).toBeGreaterThan(0);
});
