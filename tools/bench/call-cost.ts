import { withActions, type ActionScope } from '../../src/library/actions/index.ts';
import type { Cluster } from '../../src/library/index.ts';
import { createTestNetwork } from '../../src/test-kits/index.ts';
import { interleave, rowOf, type BenchContext, type Benchmark, type Row } from './benchmark.ts';
import { cpuMs } from './cpu-time.ts';

/** `number` is new in each call. */
type MeasuredCall = (number: number) => Promise<unknown>;

interface Workload {
  readonly call: string;
  readonly among: 'invitations' | 'keys';
  /** The baseline has a tenth of this. */
  readonly size: number;
  readonly prepare: (cluster: Cluster, size: number) => Promise<MeasuredCall>;
}

const RULES = {
  version: 1,
  actions: {
    /** It reads a range of the view, and a key outside it. */
    async edit(tx: ActionScope<string>, key: string, number: number): Promise<void> {
      await Promise.all([tx.entries({ prefix: key, limit: 1 }), tx.get(`other/${number}`)]);
      tx.put(key, String(number));
    },
  },
};

const WORKLOADS: readonly Workload[] = [
  {
    call: 'invite with a known name',
    among: 'invitations',
    size: 2000,
    async prepare(cluster, size) {
      await invitePeople(cluster, size);
      return (number) => cluster.invite({ name: `person ${number % size}` });
    },
  },
  {
    call: 'invite with a new name and revoke, with a live list',
    among: 'invitations',
    size: 2000,
    async prepare(cluster, size) {
      await invitePeople(cluster, size);
      cluster.liveInvitations();
      return async (number) => cluster.revoke(await cluster.invite({ name: `visitor ${number}` }));
    },
  },
  {
    call: 'an action, with a view of actions',
    among: 'keys',
    size: 20_000,
    async prepare(cluster, size) {
      await putCards(cluster, size);
      const actions = withActions(cluster, RULES);
      actions.live({ prefix: 'cards/' });
      return (number) => actions.run('edit', `cards/${number % size}`, number);
    },
  },
];

export const callCost: Benchmark = {
  name: 'call-cost',
  about: 'CPU time per call with many invitations or keys, compared with a tenth as many',
  note: `One simulated tab makes the calls sequentially. The time includes its page, its worker and the simulator. The views show all
invitations or keys. Each snapshot has its own array, and that copy still grows with the size.`,
  importsSources: true,
  run: async (context) => {
    const rows: Row[] = [];
    for (const workload of WORKLOADS) rows.push(await compare(context, workload));
    return rows;
  },
};

async function compare(context: BenchContext, workload: Workload): Promise<Row> {
  const size = context.isQuick ? workload.size / 20 : workload.size;
  const calls = context.isQuick ? 10 : 1000;
  const nameOf = (count: number): string => `${count.toLocaleString('en-US')} ${workload.among}`;
  const { baselines, values } = await interleave(
    context,
    () => msPerCall(workload, size / 10, calls),
    () => msPerCall(workload, size, calls),
  );
  return rowOf('call-cost', {
    figure: `${workload.call}, ${nameOf(size)}`,
    unit: 'ms',
    values,
    baseline: { what: nameOf(size / 10), values: baselines },
    target: { bound: 'at most', limit: 2 },
  });
}

async function msPerCall({ prepare }: Workload, size: number, calls: number): Promise<number> {
  const network = createTestNetwork({ seed: 1 });
  try {
    const [{ cluster }] = await network.openTabs(1, { app: 'bench' });
    const call = await prepare(cluster, size);
    // The first call waits until the views have loaded.
    await call(0);
    const start = cpuMs();
    for (let number = 1; number <= calls; number += 1) await call(number);
    return (cpuMs() - start) / calls;
  } finally {
    network.close();
  }
}

async function invitePeople(cluster: Cluster, count: number): Promise<void> {
  for (let number = 0; number < count; number += 1) await cluster.invite({ name: `person ${number}` });
}

async function putCards(cluster: Cluster, count: number): Promise<void> {
  for (let first = 0; first < count; first += 100) {
    const then = Array.from({ length: 100 }, (_, at) => ({ put: `cards/${first + at}`, value: 'new' }));
    await cluster.transact({ then });
  }
}
