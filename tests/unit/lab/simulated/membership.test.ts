import { expect, test } from 'vitest';
import type { SimulatedController } from '../../../../src/lab/simulated/controller.ts';
import { nameOf } from '../../../../src/sim/world/world.ts';
import { elected, responseOf, runFor } from './support.ts';

const nodesOf = ({ player }: SimulatedController) => player.run.world.members();

/** Advances in the smallest steps, so that the test acts at the moment of the response. */
async function atOnce<T>(controller: SimulatedController, call: Promise<T>): Promise<T> {
  const waiting = { isOver: false };
  void call.finally(() => (waiting.isOver = true));
  while (!waiting.isOver) {
    await controller.player.onFrame(1);
    await new Promise((resolve) => setImmediate(resolve));
  }
  return call;
}

test('in the simulated lab, a removal succeeds only once no member needs the former voters', async () => {
  const controller = await elected();
  // A makes the calls. As the leader, it learns of a commit before any other node does.
  await responseOf(controller, controller.api.raft.transferLeadership('A'));
  await runFor(controller, 500);
  const result = await atOnce(controller, controller.api.raft.removeMember('A'));
  expect(result.outcome).toBe('ok');
  const others = nodesOf(controller).filter(({ id }) => nameOf(id) !== 'A');
  expect(others.map(({ raft }) => raft.configurations.at(-1)?.configuration.outgoing)).toEqual([null, null]);
});
