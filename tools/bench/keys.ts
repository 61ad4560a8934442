import { KeyValueMachine } from '../../src/core/kv/machine.ts';
import { CLUSTER_VERSION } from '../../src/core/common/cluster-version.ts';
import { rowOf, type Benchmark, type Row } from './benchmark.ts';
import { cpuMs } from './cpu-time.ts';

const SIZES = [10_000, 100_000, 1_000_000];
const SIZES_IF_QUICK = [10_000];
/** How many keys are written, or ranges read, for one figure. */
const WRITES = 10_000;
const RANGES = 100;
const RANGE_KEYS = 100;

/** The CPU time of all operations of a figure, in milliseconds. */
interface Costs {
  readonly created: number;
  readonly changed: number;
}

interface MachineCosts extends Costs {
  readonly firstRange: number;
  readonly ranges: number;
  /** The cost of new keys after ranges were read. */
  readonly createdLater: number;
}

/** Measures what keys cost the state machine alone, and whether a key among many costs more than one among few. */
export const keys: Benchmark = {
  name: 'keys',
  about: 'CPU time of the state machine with up to a million keys, compared with a plain Map',
  importsSources: true,
  run: async ({ runs, isQuick, tell, checkInterrupt }) => {
    const rows: Row[] = [];
    for (const size of isQuick ? SIZES_IF_QUICK : SIZES) {
      tell(`${size.toLocaleString('en')} keys`);
      const names = Array.from({ length: size + 2 * WRITES }, (_, at) => nameOf(at));
      measureMap(names, size); // warm-up
      measureMachine(names, size);
      const machines: MachineCosts[] = [];
      const maps: Costs[] = [];
      while (machines.length < runs) {
        await new Promise((resolve) => setImmediate(resolve));
        checkInterrupt();
        maps.push(measureMap(names, size));
        machines.push(measureMachine(names, size));
      }
      rows.push(...rowsOf(size, machines, maps));
    }
    return rows;
  },
};

function rowsOf(size: number, machines: readonly MachineCosts[], maps: readonly Costs[]): Row[] {
  const among = `among ${size.toLocaleString('en')}`;
  const row = (figure: string, count: number, cost: keyof MachineCosts, baseline?: keyof Costs): Row => {
    const each = (ms: number): number => (1000 * ms) / count;
    return rowOf('keys', {
      figure: `${figure} ${among}`,
      unit: 'µs',
      values: machines.map((one) => each(one[cost])),
      ...(baseline && { baseline: { what: 'a Map', values: maps.map((one) => each(one[baseline])) } }),
    });
  };
  return [
    row('a new key', WRITES, 'created', 'created'),
    row('a new value', WRITES, 'changed', 'changed'),
    row('the first range', 1, 'firstRange'),
    row(`${RANGE_KEYS} keys in order`, RANGES, 'ranges'),
    row('a new key, after a range', WRITES, 'createdLater', 'created'),
  ];
}

function measureMap(names: readonly string[], size: number): Costs {
  const map = new Map(names.slice(0, size).map((name) => [name, { value: '' }]));
  return {
    created: time(() => {
      for (const name of names.slice(size, size + WRITES)) map.set(name, { value: 'new' });
    }),
    changed: time(() => {
      for (const name of names.slice(0, WRITES)) map.set(name, { value: 'new' });
    }),
  };
}

function measureMachine(names: readonly string[], size: number): MachineCosts {
  const machine = new KeyValueMachine();
  const at = { clusterVersion: CLUSTER_VERSION, revision: 0, hasSession: () => true };
  const write = (written: readonly string[]): void => {
    for (const key of written) {
      at.revision += 1;
      machine.transact([{ op: 'SET', key, val: 'new' }], at);
    }
  };
  const read = (ranges: number): void => {
    for (let range = 0; range < ranges; range += 1)
      machine.range({ from: nameOf(range), to: null, limit: RANGE_KEYS, isReversed: false });
  };
  write(names.slice(0, size));
  return {
    created: time(() => write(names.slice(size, size + WRITES))),
    changed: time(() => write(names.slice(0, WRITES))),
    firstRange: time(() => read(1)),
    ranges: time(() => read(RANGES)),
    createdLater: time(() => write(names.slice(size + WRITES))),
  };
}

function time(run: () => void): number {
  const begun = cpuMs();
  run();
  return cpuMs() - begun;
}

/** Returns distinct names in random order. Each is a flat string, like a key that was decoded from an entry. */
function nameOf(at: number): string {
  const mixed = Math.imul(at ^ (at >>> 16), 0x85ebca6b);
  return Buffer.from(`item/${((mixed ^ (mixed >>> 13)) >>> 0).toString(16).padStart(8, '0')}`).toString();
}
