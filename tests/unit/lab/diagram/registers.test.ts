import { expect, test } from 'vitest';
import { spokenRegisters } from '../../../../src/lab/diagram/stage/rows/registers.ts';
import type { SimulatedController } from '../../../../src/lab/simulated/controller.ts';
import { elected, responseOf, runFor } from '../simulated/support.ts';

const rowsOf = ({ view }: SimulatedController): string[] => view.live.nodes.map(spokenRegisters);

test('the ABD diagram shows a write, a read, and a read with write-back', async () => {
  const controller = await elected();
  const { abd, faults } = controller.api;
  const run = async (call: Promise<unknown>): Promise<string[]> => {
    await responseOf(controller, call);
    await runFor(controller, 500);
    return rowsOf(controller);
  };
  await faults.preset('isolate', 'C');
  const held = 'x is 1, with tag 1·A';
  expect(await run(abd.put('x', '1'))).toEqual([
    `${held}. Got tags from A B to write x. Stored the value as 1·A on A B → ok`,
    held,
    '',
  ]);
  expect((await run(abd.get('x')))[0]).toBe(
    `${held}. Got tags from A B to read x. No write-back needed → ok`,
  );

  await faults.clear();
  await faults.preset('isolate', 'B');
  expect(await run(abd.get('x'))).toEqual([
    `${held}. Got tags from A C to read x. Stored the value as 1·A on A C → ok`,
    held,
    held,
  ]);
});

test('the user’s register stays visible after a test and a finished lesson write theirs', async () => {
  const controller = await elected();
  const { abd } = controller.api;
  for (const key of ['x', 'lesson:x', ...Array.from({ length: 8 }, (_, at) => `test-4f9k2a-${at}`)])
    await responseOf(controller, abd.put(key, '1'));
  await responseOf(controller, abd.put('lesson:x', null));
  await runFor(controller, 500);
  expect(rowsOf(controller)[1]).toBe('x is 1, with tag 1·A');
});
