import { expect, test } from 'vitest';
import type { SimulatedController } from '../../../../src/lab/simulated/controller.ts';
import { nameOf } from '../../../../src/sim/world/world.ts';
import { elected } from './support.ts';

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
  const leader = nodesOf(controller).find(({ raft }) => raft.role === 'leader') ?? expect.unreachable();
  const result = await atOnce(controller, controller.api.raft.removeMember(nameOf(leader.id)));
  expect(result.outcome).toBe('ok');
  const others = nodesOf(controller).filter(({ id }) => id !== leader.id);
  expect(others.map(({ raft }) => raft.configurations.at(-1)?.configuration.outgoing)).toEqual([null, null]);
});
