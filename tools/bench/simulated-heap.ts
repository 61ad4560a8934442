import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { SimulatedController } from '../../src/lab/simulated/controller.ts';
import { rowOf, type Benchmark, type Row } from './benchmark.ts';

const MINUTE_MS = 60_000;
const MINUTES = [1, 5, 10, 15, 20, 25, 30];
const QUICK_MINUTES = [0.1, 0.2];
/** The page builds its view this often, at ten times the real speed. */
const FRAME_MS = 80;

export const simulatedHeap: Benchmark = {
  name: 'simulated-heap',
  about: 'the heap of a simulated cluster of nine busy nodes, over its 30 virtual minutes',
  note: 'Four clients write and read, and the run plays at top speed. Each figure is the growth of the heap and of array buffers since the start, after a forced garbage collection. This runs once, in Node.',
  isLong: true,
  importsSources: true,
  run: async ({ isQuick, checkInterrupt, tell }) => {
    setFlagsFromString('--expose-gc');
    const collect = runInNewContext('gc') as () => void;
    const usedBytes = (): number => {
      collect();
      collect();
      const { heapUsed, arrayBuffers } = process.memoryUsage();
      return heapUsed + arrayBuffers;
    };
    const controller = new SimulatedController('');
    const setup = { kind: 'free', seed: 1, nodes: 9, load: 'raft', mutant: null } as const;
    await controller.perform({ do: 'start', setup });
    await controller.perform({ do: 'speed', speed: 10 });
    const before = usedBytes();
    const rows: Row[] = [];
    for (const minutes of isQuick ? QUICK_MINUTES : MINUTES) {
      while (controller.player.ms < minutes * MINUTE_MS) {
        checkInterrupt();
        if (controller.view.simulated?.notice !== null) throw new Error('The run has stopped early.');
        await controller.player.onFrame(FRAME_MS);
      }
      const megabytes = (usedBytes() - before) / 1e6;
      const figure = `after minute ${minutes}`;
      tell(`${figure}: ${megabytes.toFixed(1)} MB, ${controller.view.status.commitIndex} entries`);
      rows.push(rowOf('simulated-heap', { figure, unit: 'MB', values: [megabytes] }));
    }
    return rows;
  },
};
