import type { Cluster } from '../../src/rooms/library/index.ts';
import type { OpenTab, SimTabs } from './sim-tabs.ts';

type Act = (tab: OpenTab) => Promise<unknown>;

/** Ada starts anew, acts and closes. Bob then creates a second successor of the same room, and stays open. */
export async function createTwins(tabs: SimTabs, act: Act, prepare?: (room: Cluster) => Promise<unknown>) {
  const all = await tabs.gather('abc');
  await prepare?.(all[0].cluster);
  await tabs.sleep(1000);
  for (const { tab } of all) tab.closeWithGoodbye();
  async function startAnew({ tab }: OpenTab): Promise<OpenTab> {
    const opened = await tabs.open(tab);
    await tabs.until(() => opened.cluster.status.advice === 'start-anew');
    await opened.cluster.startAnew();
    return opened;
  }
  const ada = await startAnew(all[1]);
  await act(ada);
  ada.tab.closeWithGoodbye();
  return { ada, bob: await startAnew(all[2]) };
}
