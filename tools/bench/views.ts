import { withActions, type ActionScope } from '../../src/library/actions/index.ts';
import { createTestNetwork } from '../../src/test-kits/index.ts';
import { interleave, rowOf, type Benchmark, type Row } from './benchmark.ts';

const FEW = 300;
const MANY = 8 * FEW;
const RULES = {
  version: 1,
  actions: { paint: (tx: ActionScope<string>, key: string) => tx.put(key, 'action') },
};
const KINDS = ['plain views', 'predicting views', 'views of actions'] as const;

/** CPU time, in ms. */
interface Costs {
  readonly put: number;
  readonly action: number;
  readonly closing: number;
}

const FIGURES = [
  { of: 'put', figure: 'a put', limit: 1.5 },
  { of: 'action', figure: 'an action', limit: 1.5 },
  { of: 'closing', figure: 'closing all', limit: 12 },
] as const;

export const views: Benchmark = {
  name: 'views',
  about: `writing with ${MANY} single-key views open, and closing them, compared with ${FEW} views`,
  note: `This is the CPU time of one simulated tab, with its page and its worker. A write touches one view. Linear closing has a ratio of 8.`,
  importsSources: true,
  run: async (context) => {
    const writes = context.isQuick ? 5 : 200;
    const rows: Row[] = [];
    for (const kind of KINDS) {
      await measure(kind, FEW, writes); // warms the JIT compiler
      const { baselines, values } = await interleave(
        context,
        () => measure(kind, FEW, writes),
        () => measure(kind, MANY, writes),
      );
      for (const { of, figure, limit } of FIGURES)
        rows.push(
          rowOf('views', {
            figure: `${figure}, ${kind}`,
            unit: 'ms',
            values: values.map((costs) => costs[of]),
            baseline: { what: `${FEW} views`, values: baselines.map((costs) => costs[of]) },
            target: { bound: 'at most', limit },
          }),
        );
    }
    return rows;
  },
};

async function measure(kind: (typeof KINDS)[number], count: number, writes: number): Promise<Costs> {
  const network = createTestNetwork({ seed: 1 });
  const [{ cluster }] = await network.openTabs(1, { app: 'bench' });
  const actions = withActions(cluster, RULES);
  const opened = Array.from({ length: count }, (_, at) => {
    const options = { key: `cell/${at}`, predict: kind !== 'plain views' };
    return kind === 'views of actions' ? actions.live(options) : cluster.live(options);
  });
  await actions.run('paint', 'first');
  await network.until(() => opened.every((view) => view.getSnapshot().loaded && !view.getSnapshot().stale));
  const cpuMsOfEach = async (write: (key: string) => Promise<unknown>): Promise<number> => {
    const ms = await cpuMsOf(async () => {
      for (let at = 0; at < writes; at += 1) await write(`cell/${at}`);
    });
    return ms / writes;
  };
  const put = await cpuMsOfEach((key) => cluster.put(key, 'put'));
  const action = await cpuMsOfEach((key) => actions.run('paint', key));
  const closing = await cpuMsOf(async () => {
    for (const view of opened) view.close();
    await network.sleep(100);
  });
  network.close();
  return { put, action, closing };
}

async function cpuMsOf(work: () => Promise<void>): Promise<number> {
  const from = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(from);
  return (user + system) / 1000;
}
