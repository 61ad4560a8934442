import type { Cluster } from '../../cluster/index.ts';
import { partsOf } from './tab-parts.ts';
import type { App } from './app.ts';

/** The time between the two readings that tell whether a clock runs at half speed. */
const READING_MS = 1000;

/** Reads the cluster's time while the app is open. A message may correct it, so it is also read around each one. */
export async function readClock(app: App<Cluster>): Promise<void> {
  const { topics } = partsOf(app.cluster);
  const receive = topics.receive.bind(topics);
  let last = 0;
  const read = (): void => {
    const now = app.cluster.now();
    app.referee.check(now >= last, 'monotonic', `the time of ${app.name} went from ${last} to ${now}`);
    last = now;
  };
  topics.receive = (page, message) => {
    read();
    receive(page, message);
    read();
  };
  while (app.isOpen) {
    read();
    await app.pause([1, 1000]);
  }
}

/** The time of the leader's page, which the others follow. */
export function timeOfLeader(apps: readonly App<Cluster>[]): number {
  // A stand-in may lead. Its page is not known here, so any page serves.
  const leader = apps.find(({ cluster }) => cluster.status.role === 'leader') ?? apps[0];
  return leader === undefined ? 0 : partsOf(leader.cluster).sharedClock.estimate();
}

/** A tab agrees with the leader, or it has been ahead and runs at half speed. */
export async function checkClock(
  app: App<Cluster>,
  apps: readonly App<Cluster>[],
  toleranceMs: number,
): Promise<void> {
  const before = app.cluster.now();
  await app.page.sleep(READING_MS);
  const now = app.cluster.now();
  const aheadMs = now - timeOfLeader(apps);
  const isSlowed = aheadMs > 0 && now - before <= READING_MS / 2 + 1;
  app.referee.note(isSlowed ? 'clock slowed' : 'clock compared');
  app.referee.check(
    isSlowed || Math.abs(aheadMs) <= toleranceMs,
    'agrees',
    `${app.name} is ${aheadMs} ms ahead`,
  );
}
