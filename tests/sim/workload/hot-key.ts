import { ClusterError, type Cluster } from '../../../src/rooms/library/index.ts';
import type { App } from '../../../src/sim/workload/app.ts';

const HOT = 'hot';
const WRITE_EVERY_MS = 20;
/** The update's timeout: thirty round trips on the slowest direct link. */
const TIMEOUT_MS = 4000;
/**
 * Uneven links need four times the timeout. Their maximum delay can be twice as long, and every message may take that
 * maximum, instead of half of it on average.
 */
const UNEVEN_TIMEOUT_MS = 4 * TIMEOUT_MS;

/** One tab writes a key all the time. Another tab's `update` of that key must still get its turn. */
export async function updateHotKey(
  writer: App<Cluster>,
  updater: App<Cluster>,
  hasUnevenLinks: boolean,
): Promise<void> {
  const { referee } = updater;
  const state = { isUpdating: true };
  const writes: Promise<unknown>[] = [];
  const write = async (): Promise<void> => {
    while (state.isUpdating) {
      writes.push(writer.call(`put ${HOT}`, writer.cluster.put(HOT, writer.uniqueName())));
      await writer.page.sleep(WRITE_EVERY_MS);
    }
  };
  let attempts = 0;
  const change = async (): Promise<string> => {
    attempts += 1;
    // Wait, so that a competing write comes between the read and the commit even on a fast network.
    await updater.page.sleep(2 * WRITE_EVERY_MS);
    return updater.name;
  };
  void write();
  const timeoutMs = hasUnevenLinks ? UNEVEN_TIMEOUT_MS : TIMEOUT_MS;
  const calledAt = referee.time.now;
  await updater.cluster.update(HOT, change, { timeoutMs }).catch((error: unknown) => {
    // If the seed has lowered the limit on pending requests, the writer can reach it. Its observers share that limit.
    const isOverloaded =
      error instanceof ClusterError &&
      error.code === 'overloaded' &&
      updater.causes.overloaded?.(calledAt, error) === true;
    referee.check(isOverloaded, 'starves', `${updater.name} has tried ${attempts} times: ${String(error)}`);
  });
  state.isUpdating = false;
  if (attempts > 1) referee.note('update got its turn');
  await Promise.all(writes);
}
