import type { Cluster } from '../../cluster/index.ts';
import type { App } from './app.ts';

const HOT = 'hot';
const WRITE_EVERY_MS = 20;
/** Thirty round trips of the slowest direct link. */
const TIMEOUT_MS = 4000;

/** One tab writes a key all the time. Another tab's `update` of that key must still get its turn. */
export async function updateHotKey(writer: App<Cluster>, updater: App<Cluster>): Promise<void> {
  const { referee } = updater;
  const state = { isUpdating: true };
  const write = async (): Promise<void> => {
    while (state.isUpdating) {
      void writer.call(`put ${HOT}`, writer.cluster.put(HOT, writer.uniqueName()));
      await writer.page.sleep(WRITE_EVERY_MS);
    }
  };
  let attempts = 0;
  const change = async (): Promise<string> => {
    attempts += 1;
    // Even on a fast network, a write comes between the read and the commit.
    await updater.page.sleep(2 * WRITE_EVERY_MS);
    return updater.name;
  };
  void write();
  await updater.cluster.update(HOT, change, { timeoutMs: TIMEOUT_MS }).catch((error: unknown) => {
    referee.check(false, 'starves', `${updater.name} has tried ${attempts} times: ${String(error)}`);
  });
  state.isUpdating = false;
  if (attempts > 1) referee.note('update got its turn');
}
