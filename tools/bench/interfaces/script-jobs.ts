import type { Algorithm, Tabraft } from '../../../src/lab/model/api.ts';
import { expectCount, forKeys, keysOf, type Job } from './job.ts';

const SIZE = 170;

async function succeed(call: Promise<{ outcome: string }>): Promise<void> {
  const { outcome } = await call;
  if (outcome !== 'ok') throw new Error(`An operation ended as ${outcome}.`);
}

const write = (lab: Tabraft, algorithm: Algorithm, size: number, prefix: string): Promise<void> =>
  forKeys(prefix, size, (key) => succeed(lab[algorithm].put(key, 'value')));

/** `custom` is the example register, which works like ABD. */
const NEIGHBORS = { raft: 'abd', abd: 'raft', custom: 'abd' } as const;

/** The jobs of `window.tabraft`. */
export const SCRIPT_JOBS: readonly Job<Tabraft>[] = [
  ...(['raft', 'abd', 'custom'] as const).flatMap((algorithm): Job<Tabraft>[] => [
    {
      name: `N writes with ${algorithm}`,
      neighbor: `N writes with ${NEIGHBORS[algorithm]}`,
      size: SIZE,
      prepare: (lab, size, prefix) => () => write(lab, algorithm, size, prefix),
    },
    {
      name: `N reads with ${algorithm}`,
      neighbor: `N reads with ${NEIGHBORS[algorithm]}`,
      size: SIZE,
      prepare: (lab, size, prefix) => () => forKeys(prefix, size, (key) => succeed(lab[algorithm].get(key))),
    },
  ]),
  {
    name: 'N writes with custom.invoke',
    neighbor: 'N writes with custom',
    size: SIZE,
    prepare: (lab, size, prefix) => () =>
      forKeys(prefix, size, (key) => succeed(lab.custom.invoke('put', [key, 'value']))),
  },
  {
    name: 'the states of N keys',
    neighbor: 'N reads with raft',
    size: 110,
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
    neighbor: 'N writes with raft',
    size: SIZE,
    prepare: (lab, size, prefix) => async () => {
      await lab.check.start();
      await write(lab, 'raft', size, prefix);
      const { verdict } = await lab.check.finish();
      if (verdict !== 'linearizable') throw new Error(`The verdict is ${verdict}.`);
    },
  },
];
