import { statusOf } from '../../src/cli/drive/browser.ts';
import type { Algorithm } from '../../src/lab/model/api.ts';
import { interleave, rowOf, type BenchContext, type Row } from './benchmark.ts';
import type { ClusterTabs } from './cluster-tabs.ts';
import { load } from './loads.ts';
import { exampleOf } from './package.ts';
import { cpuMsUnder } from './processes.ts';
import type { Testbed } from './testbed.ts';
import { until } from './until.ts';

const TABS = 3;
const IN_FLIGHT = 256;

interface Result {
  readonly perSecond: number;
  /** The CPU time of the whole browser per write, in microseconds. */
  readonly cpuUs: number;
}

/** Opens three tabs of the lab that all run Raft, ABD and the example register. */
export async function openAlgorithms(testbed: Testbed): Promise<ClusterTabs> {
  const lab = await testbed.openCluster({ tabs: TABS, algorithmFile: exampleOf('register') });
  return lab.prepare(async () => {
    for (const page of lab.pages) {
      const hasAll = async (): Promise<boolean> => (await statusOf(page)).registers.ready.length === TABS;
      await until(hasAll, 'The registers have not moved to all tabs.');
    }
  });
}

/** Compares a script's writes with ABD, with the example register and under a check to its plain Raft writes. */
export async function labCallRows(context: BenchContext): Promise<Row[]> {
  const { testbed } = context;
  context.tell('ABD, the example register and a check');
  await using lab = await openAlgorithms(testbed);
  const leader = await lab.leader();
  await lab.prepareLoads(leader);
  await testbed.showEmptyPage();
  const { pid } = await testbed.browser();
  const write = async (algorithm: Algorithm, prefix = ''): Promise<Result> => {
    const args = [load(context, 'put', IN_FLIGHT), algorithm, prefix] as const;
    const before = await cpuMsUnder(pid);
    const { perSecond, count } = await leader.evaluate((all) => window.bench.putLoad(...all), args);
    return { perSecond, cpuUs: (1000 * ((await cpuMsUnder(pid)) - before)) / count };
  };
  let checks = 0;
  const writeChecked = async (): Promise<Result> => {
    await leader.evaluate(() => window.tabraft.check.start());
    // A check needs new keys.
    const result = await write('raft', `${(checks += 1)}/`);
    const verdict = await leader.evaluate(async () => (await window.tabraft.check.finish()).verdict);
    if (verdict !== 'linearizable') throw new Error(`The verdict is ${verdict}.`);
    return result;
  };
  const compare = async (of: keyof Result, what: string, other: () => Promise<Result>) => {
    await other(); // warm-up
    const { baselines, values } = await interleave(context, () => write('raft'), other);
    const read = (results: readonly Result[]): number[] => results.map((result) => result[of]);
    return { values: read(values), baseline: { what, values: read(baselines) } };
  };
  const rateRow = async (name: string, algorithm: Algorithm, limit: number): Promise<Row> =>
    rowOf('throughput', {
      figure: `lab, ${IN_FLIGHT} in flight with ${name}`,
      unit: 'writes/s',
      ...(await compare('perSecond', 'Raft', () => write(algorithm))),
      target: { bound: 'at least', limit },
    });
  await write('raft'); // warm-up
  return [
    await rateRow('ABD', 'abd', 0.25),
    await rateRow('the example register', 'custom', 0.167),
    rowOf('throughput', {
      figure: `lab, ${IN_FLIGHT} in flight under a check: CPU time`,
      unit: 'µs/write',
      ...(await compare('cpuUs', 'without a check', writeChecked)),
      target: { bound: 'at most', limit: 2 },
    }),
  ];
}
