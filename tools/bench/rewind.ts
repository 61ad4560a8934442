import { SimulatedController } from '../../src/lab/simulated/controller.ts';
import { rowOf, type Benchmark } from './benchmark.ts';

const MINUTE_MS = 60_000;

export const rewind: Benchmark = {
  name: 'rewind',
  about: 'time to rewind one simulated minute of five busy nodes in the lab',
  note: 'Four clients write and read. The run is replayed from its start to just before its end, and the view is built. This runs in Node.',
  importsSources: true,
  run: async ({ runs, checkInterrupt }) => {
    const values: number[] = [];
    while (values.length < runs) {
      checkInterrupt();
      const controller = new SimulatedController('');
      const setup = { kind: 'free', seed: values.length + 1, nodes: 5, load: 'raft', mutant: null } as const;
      await controller.perform({ do: 'start', setup });
      await controller.perform({ do: 'seek', ms: MINUTE_MS + 1 });
      const begun = performance.now();
      await controller.perform({ do: 'seek', ms: MINUTE_MS });
      if (controller.view.status.commitIndex === 0) throw new Error('The cluster was not busy.');
      values.push(performance.now() - begun);
    }
    const baseline = { what: 'the minute', values: [MINUTE_MS] };
    return [
      rowOf('rewind', {
        figure: 'a rewind',
        unit: 'ms',
        values,
        baseline,
      }),
    ];
  },
};
