import {
  withActions,
  type ActionMap,
  type ActionScope,
  type ActionsOptions,
} from '../../src/rooms/library/actions/index.ts';
import type { SimTab } from '../../src/rooms/simulated-browser/tab.ts';
import type { SimTabs } from './sim-tabs.ts';

export type Tx = ActionScope<unknown>;

export async function add(tx: Tx, key: string, by = 1): Promise<number> {
  const next = Number((await tx.get(key))?.value ?? 0) + by;
  tx.put(key, next);
  return next;
}

/** Opens the test's cluster with JSON values, and gives it the actions. */
export async function openWith<A extends ActionMap<unknown>>(
  tabs: SimTabs,
  options: ActionsOptions<A>,
  tab: SimTab = tabs.openTab(),
) {
  const { invitation } = tabs;
  const cluster = await tab.openCluster<unknown>({
    app: 'test',
    signaling: '/signaling',
    codec: 'json',
    invitation,
  });
  tabs.invitation = cluster.invitation;
  const valueOf = async (key: string) => (await cluster.get(key, { timeoutMs: 30_000 }))?.value;
  return { tab, cluster, valueOf, ...withActions(cluster, options) };
}

/** Three voters with actions. The first one leads and executes. `optionsOf` gets the number of each tab. */
export async function threeWith<A extends ActionMap<unknown>>(
  tabs: SimTabs,
  optionsOf: (at: number) => ActionsOptions<A>,
) {
  const all = [
    await openWith(tabs, optionsOf(0)),
    await openWith(tabs, optionsOf(1)),
    await openWith(tabs, optionsOf(2)),
  ] as const;
  await tabs.until(() =>
    all.every(({ cluster }) => cluster.status.members.filter(({ kind }) => kind === 'voter').length === 3),
  );
  await tabs.sleep(2000);
  return all;
}
