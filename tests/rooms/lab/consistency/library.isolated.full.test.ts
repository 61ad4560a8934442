import { expect, it, vi } from 'vitest';
import { operationsOf } from '../../../../src/instruments/check/history/history.ts';
import { checkOperations } from '../../../../src/instruments/check/linearizability.ts';
import type { Shared } from '../../../../src/tab/api/types.ts';
import type { Cluster } from '../../../../src/rooms/library/index.ts';
import { createRandom } from '../../../../src/core/common/random.ts';
import type { ClusterPort } from '../../../../src/harness/cluster/cluster-port.ts';
import { createAgent, type Agent } from '../../../../src/harness/engine/library/agent.ts';
import { LibraryWorkload } from '../../../../src/harness/engine/library/workload.ts';
import { TestRun } from '../../../../src/harness/engine/test-run.ts';
import { SimTabs } from '../../../support/sim-tabs.ts';

type Bug = (cluster: Cluster) => Partial<Shared>;

/** Runs the workload on three simulated tabs, whose calls may have a bug. Returns the error, or else the verdict. */
async function judge(bug: Bug = () => ({})): Promise<string> {
  const tabs = new SimTabs();
  const { time } = tabs;
  // The workload uses the global timers.
  const cancelled = new Set<object>();
  vi.stubGlobal('setTimeout', (task: () => void, delayMs: number) => {
    const timer = {};
    time.after(delayMs, () => cancelled.delete(timer) || task());
    return timer;
  });
  vi.stubGlobal('clearTimeout', (timer: object) => cancelled.add(timer));
  const now = vi.spyOn(performance, 'now').mockImplementation(() => time.now);
  try {
    return await time.run(play(tabs, bug), 600_000);
  } finally {
    vi.unstubAllGlobals();
    now.mockRestore();
  }
}

async function play(tabs: SimTabs, bug: Bug): Promise<string> {
  const agents = new Map<string, Agent>();
  const three = await tabs.openThree();
  for (const { cluster } of three) {
    const changed = bug(cluster);
    const shared = new Proxy(cluster, {
      get: (_, name: keyof Shared) => {
        const found: unknown = Reflect.get(name in changed ? changed : cluster, name);
        return typeof found === 'function' ? (found.bind(cluster) as unknown) : found;
      },
    });
    agents.set(cluster.status.name ?? '', createAgent(shared, {} as never));
  }
  const call: ClusterPort['call'] = async (member, _, args) =>
    agents.get(member)?.(...(args as Parameters<Agent>));
  const run = new TestRun(
    { algorithm: 'raft', seed: 1, durationMs: 0, faults: [], progressLimitMs: 10_000 },
    {
      port: { call } as ClusterPort,
      actions: [],
      random: createRandom(1),
      signal: new AbortController().signal,
      onStep: () => undefined,
      onProgress: () => undefined,
    },
  );
  run.members = [...agents.keys()];
  const workload = new LibraryWorkload(run);
  for (const { tab } of three) {
    await tabs.sleep(4000);
    tab.worker?.crash();
  }
  await tabs.sleep(12_000);
  try {
    await workload.stop();
    await workload.finish();
  } catch (error) {
    return String(error);
  }
  const parsed = operationsOf(run.history);
  if (!parsed.ok) return parsed.reason;
  return checkOperations(parsed.operations, { timeLimitMs: 60_000, now: Date.now }).verdict;
}

/** Changes the batches of each watch. */
const inWatch =
  (change: <B extends { changes: readonly unknown[] }>(batch: B, number: number) => B[]): Bug =>
  (cluster) => ({
    watch: async function* (...given: Parameters<Shared['watch']>) {
      let number = 0;
      for await (const batch of cluster.watch(given[0], { ...given[1], batch: true }))
        yield* change(batch, (number += 1));
    } as Shared['watch'],
  });

it('the library passes the workload while workers crash', async () => {
  expect(await judge()).toBe('linearizable');
});

it.each<[string, Bug, string]>([
  [
    'a transaction that ignores its conditions',
    (cluster) => ({ transact: ({ then = [] }, options) => cluster.transact({ then }, options) }),
    'shows a total of',
  ],
  [
    'a stale read',
    (cluster) => {
      let first: ReturnType<Shared['get']> | undefined;
      return { get: (key) => (first ??= cluster.get(key)) };
    },
    'not linearizable',
  ],
  [
    'an exclusive lock that is shared',
    ({ locks }) => ({
      locks: {
        request: ((name: string, options: object, callback: () => unknown) =>
          locks.request(name, { ...options, mode: 'shared' }, callback)) as Shared['locks']['request'],
        query: () => locks.query(),
      },
    }),
    'not linearizable',
  ],
  [
    'a watch that skips a batch',
    inWatch((batch, number) => (number === 5 ? [] : [batch])),
    'missed a change',
  ],
  [
    'a watch that repeats a batch',
    inWatch((batch, number) => (number === 5 ? [batch, batch] : [batch])),
    'after',
  ],
  [
    'a watch that shows half of a transfer',
    inWatch((batch, number) => [number === 5 ? { ...batch, changes: batch.changes.slice(1) } : batch]),
    'shows a total of',
  ],
  [
    'a watch that stops delivering changes',
    inWatch((batch, number) => (number < 5 ? [batch] : [])),
    'does not catch up',
  ],
])('the workload detects %s', async (_, bug, expected) => {
  expect(await judge(bug)).toContain(expected);
});
