import { SimulatedController } from '../../../../src/lab/simulated/controller.ts';
import { FIRST_SETUP } from '../../../../src/lab/simulated/player.ts';
import { SteeredRun } from '../../../../src/sim/steered/steered-run.ts';

export function runOf({ player: { run } }: SimulatedController): SteeredRun {
  if (!(run instanceof SteeredRun)) throw new Error('expected a run of the built-in algorithms');
  return run;
}

/** Gives the controller frames, as the page does, until the condition holds. */
export async function runUntil(controller: SimulatedController, holds: () => boolean): Promise<void> {
  for (let frames = 0; !holds(); frames += 1) {
    if (frames > 20_000) throw new Error(`Still waiting: ${JSON.stringify(controller.view.lesson?.now)}`);
    await controller.player.onFrame(100);
    await new Promise((resolve) => setImmediate(resolve));
  }
}

export async function responseOf<T>(controller: SimulatedController, call: Promise<T>): Promise<T> {
  let isDone = false;
  void call.finally(() => (isDone = true));
  await runUntil(controller, () => isDone);
  return call;
}

export async function elected(nodes = 3): Promise<SimulatedController> {
  const controller = new SimulatedController('');
  await controller.perform({ do: 'start', setup: { ...FIRST_SETUP, nodes } });
  controller.player.speed = 1;
  await runUntil(controller, () => controller.view.status.registers.ready.length === nodes);
  return controller;
}

export async function linkOfNow(controller: SimulatedController): Promise<string> {
  await controller.perform({ do: 'pause' });
  return controller.view.simulated?.link ?? '';
}

export async function opened(link: string): Promise<SimulatedController> {
  const controller = new SimulatedController('');
  await controller.perform({ do: 'open', link });
  return controller;
}

/** Node numbers of events depend on when tracing began. */
export const shownBy = ({ view: { live, nodes, rules, links, simulated } }: SimulatedController) => ({
  nodes,
  rules,
  links,
  entries: live.entries,
  marks: live.marks,
  hash: simulated?.hash,
  messages: simulated?.messages.map((message) => ({ ...message, sent: 0 })),
  states: live.nodes.map((node) => ({ ...node, seq: 0 })),
});

export async function runFor(controller: SimulatedController, ms: number): Promise<void> {
  const endMs = controller.player.ms + ms;
  await runUntil(controller, () => controller.player.ms >= endMs);
}
