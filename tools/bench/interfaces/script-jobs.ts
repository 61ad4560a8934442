import type { Tabraft } from '../../../src/lab/model/api.ts';
import { expectCount, forKeys, keysOf, type Job } from './job.ts';

async function succeed(call: Promise<{ outcome: string }>): Promise<void> {
  const { outcome } = await call;
  if (outcome !== 'ok') throw new Error(`An operation ended as ${outcome}.`);
}

const write = (lab: Tabraft, algorithm: 'raft' | 'abd', size: number, prefix: string): Promise<void> =>
  forKeys(prefix, size, (key) => succeed(lab[algorithm].put(key, 'value')));

/** The jobs of `window.tabraft`. */
export const SCRIPT_JOBS: readonly Job<Tabraft>[] = [
  ...(['raft', 'abd'] as const).flatMap((algorithm): Job<Tabraft>[] => [
    {
      name: `N writes with ${algorithm}`,
      size: 300,
      prepare: (lab, size, prefix) => () => write(lab, algorithm, size, prefix),
    },
    {
      name: `N reads with ${algorithm}`,
      size: 300,
      prepare: (lab, size, prefix) => () => forKeys(prefix, size, (key) => succeed(lab[algorithm].get(key))),
    },
  ]),
  {
    name: 'the states of N keys',
    size: 100,
    async prepare(lab, size, prefix) {
      await write(lab, 'raft', size, prefix);
      return async () => {
        const { states } = await lab.raft.states(keysOf(prefix, size));
        expectCount(Object.values(states).filter((value) => value !== null).length, size);
      };
    },
  },
  {
    name: 'a check of N writes',
    size: 100,
    prepare: (lab, size, prefix) => async () => {
      await lab.check.start();
      await write(lab, 'raft', size, prefix);
      const { verdict } = await lab.check.finish();
      if (verdict !== 'linearizable') throw new Error(`The verdict is ${verdict}.`);
    },
  },
];
