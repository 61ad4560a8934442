import type { HistoryEvent } from '../../src/instruments/check/history/history.ts';
import { checkOperations } from '../../src/instruments/check/linearizability.ts';
import { HistoryReader } from '../../src/instruments/check/formats/read-history.ts';
import { rowOf, type Benchmark, type Row } from './benchmark.ts';
import { drawHistory, type Load } from './history.ts';
import { cpuMs } from './cpu-time.ts';

const LENGTHS = [1000, 10_000, 100_000, 1_000_000];
const QUICK_LENGTHS = [1000, 10_000];
/** A run checks several short histories, until it has checked this many operations. */
const LEAST_OPERATIONS = 10_000;
/** A longer history has only one run, because it averages over enough operations. */
const MOST_REPEATED_OPERATIONS = 100_000;
const TIME_LIMIT_MS = 600_000;
/** How many events are formatted before the checker reads them. */
const PIECE_EVENTS = 1000;

const LOADS: Readonly<Record<string, Load>> = {
  'one client, one key, only writes': { clients: 1, keys: 1, reads: 0, unknown: 0 },
  'ten clients, five keys': { clients: 10, keys: 5, reads: 0.5, unknown: 0 },
  'ten clients, five keys, 1 in 1,000 unknown': { clients: 10, keys: 5, reads: 0.5, unknown: 0.001 },
};

export const check: Benchmark = {
  name: 'check',
  about: 'the checker’s CPU time per operation for short and long histories, including parsing',
  importsSources: true,
  run: async ({ isQuick, runs, tell, checkInterrupt }) => {
    const rows: Row[] = [];
    for (const [name, load] of Object.entries(LOADS)) {
      for (const length of isQuick ? QUICK_LENGTHS : LENGTHS) {
        const figure = `${name}: ${length.toLocaleString('en')} operations`;
        tell(figure);
        // Warms up the JIT compiler.
        measure(load, LEAST_OPERATIONS, 0);
        const values: number[] = [];
        for (let run = 1; run <= (length > MOST_REPEATED_OPERATIONS ? 1 : runs); run += 1) {
          await new Promise((resolve) => setImmediate(resolve));
          checkInterrupt();
          values.push(measure(load, length, run));
        }
        rows.push(rowOf('check', { figure, unit: 'µs each', values }));
      }
    }
    return rows;
  },
};

/** Returns the CPU time for each operation, in microseconds. */
function measure(load: Load, length: number, run: number): number {
  let elapsedMs = 0;
  const rounds = Math.ceil(LEAST_OPERATIONS / length);
  for (let round = 0; round < rounds; round += 1)
    elapsedMs += judge(drawHistory({ ...load, operations: length, seed: run * rounds + round }));
  return (1000 * elapsedMs) / (rounds * length);
}

/** Returns the milliseconds of reading and checking the history, without the time to generate it. */
function judge(events: Iterable<HistoryEvent>): number {
  const reader = new HistoryReader();
  let elapsedMs = 0;
  const timed = <T>(run: () => T): T => {
    const begun = cpuMs();
    const result = run();
    elapsedMs += cpuMs() - begun;
    return result;
  };
  let piece: string[] = [];
  for (const event of events) {
    piece.push(JSON.stringify(event), '\n');
    if (piece.length < 2 * PIECE_EVENTS) continue;
    const text = piece.join('');
    timed(() => reader.add(text));
    piece = [];
  }
  const { verdict } = timed(() => {
    reader.add(piece.join(''));
    const history = reader.finish();
    if (!history.ok) throw new Error(`The generated history is invalid: ${history.reason}`);
    return checkOperations(history.operations, {
      timeLimitMs: TIME_LIMIT_MS,
      now: () => performance.now(),
    });
  });
  if (verdict !== 'linearizable') throw new Error(`A generated history is ${verdict}.`);
  return elapsedMs;
}
