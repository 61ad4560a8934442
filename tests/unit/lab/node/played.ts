import { WorldView } from '../../../../src/lab/simulated/world-view.ts';
import { findNode } from '../../../../src/sim/steered/actor.ts';
import type { SimNode } from '../../../../src/sim/nodes/node.ts';
import type { Act } from '../../../../src/sim/steered/script.ts';
import { SteeredRun } from '../../../../src/sim/steered/steered-run.ts';

/** Long enough for an election, or for a write to reach every member. */
export const SETTLE_MS = 1000;

export const write = (key: string, val: string | null, at = 'A'): Act => [
  'write',
  at,
  [{ op: 'SET', key, val }],
  60_000,
];

export const isolate = (name: string): Act => [
  'set-rules',
  [
    { id: 'out', kind: 'drop', from: name },
    { id: 'in', kind: 'drop', to: name },
  ],
];

export const HEAL: Act = ['clear-rules', ['out', 'in']];

/** A simulated cluster and its view. */
export class Played {
  readonly view: WorldView;

  constructor(readonly run: SteeredRun) {
    this.view = new WorldView(run);
  }

  /** Three voters as the paper has them, of which A leads. */
  static async start({ mutant = null as string | null, learners = 0 } = {}): Promise<Played> {
    const setup = { name: '', seed: 1, nodes: 3, learners, diskMs: 10, appendBytes: 65_536, mutant };
    const played = new Played(new SteeredRun({ kind: 'plain', ...setup }));
    await played.play(50, ['campaign', 'A'], SETTLE_MS);
    return played;
  }

  /** A number waits so many milliseconds. */
  async play(...steps: (Act | number)[]): Promise<void> {
    for (const step of steps) {
      if (typeof step === 'number') await this.run.advance({ ms: this.run.position[1] + step });
      else await this.run.perform(step);
      this.view.catchUp();
    }
  }

  node(name: string): SimNode {
    const node = findNode(this.run.world, name);
    if (node === undefined) throw new Error(`There is no member ${name}.`);
    return node;
  }
}
