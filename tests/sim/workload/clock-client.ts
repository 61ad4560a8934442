import type { Cluster } from '../../../src/rooms/library/index.ts';
import { CLOCK_TOPIC, type TopicMessage } from '../../../src/rooms/library/platform.ts';
import { partsOf } from './tab-parts.ts';
import type { App } from '../../../src/sim/workload/app.ts';
import type { TrueTime } from './true-time.ts';

/** The time between the two readings that tell whether a clock runs at half speed. */
const READING_MS = 1000;
/**
 * How long a tab's cluster time may lag after the device wakes: the documented second, plus a margin. The period starts
 * at the first clock reading after waking, because the tab may not detect the sleep until then.
 */
const WAKING_MS = 1100;

/** Checks cluster time while the app is open, including before and after each message, which may correct the clock. */
export async function readClock(app: App<Pick<Cluster, 'now'>>, trueTime: TrueTime): Promise<void> {
  const { cluster, referee, page, name } = app;
  const last = { now: 0, sleptMs: referee.time.now - page.now(), wokeAt: page.now() };
  // A guest first gets the time in its welcome message, so it lags by that message's latency.
  let awaitsResponse = cluster.now() === 0;
  const read = (): void => {
    const now = cluster.now();
    const sleptMs = referee.time.now - page.now();
    if (sleptMs > last.sleptMs + 1) last.wokeAt = page.now();
    referee.check(now >= last.now, 'monotonic', `the time of ${name} went from ${last.now} to ${now}`);
    trueTime.check(name, now, awaitsResponse || page.now() < last.wokeAt + WAKING_MS);
    Object.assign(last, { now, sleptMs });
  };
  const { topics } = partsOf(cluster);
  const receive = topics.receive.bind(topics);
  topics.receive = (...given) => {
    // Take the last argument, because a guest's `receive` has no sender parameter.
    const { topic, body } = given.at(-1) as TopicMessage;
    const [askedAt, , time] = topic === CLOCK_TOPIC ? (body as number[]) : [];
    const isResponse = askedAt !== undefined && time !== undefined;
    if (isResponse) trueTime.onResponse(page.now() - askedAt);
    read();
    receive(...given);
    if (isResponse) awaitsResponse = false;
    read();
  };
  while (app.isOpen) {
    read();
    await app.pause([1, 1000]);
  }
}

/** The time of the leader's page, which the others follow. */
export function timeOfLeader(apps: readonly App<Cluster>[]): number {
  // If a stand-in leads, its page is unknown here, so fall back to the first page.
  const leader = apps.find(({ cluster }) => cluster.status.role === 'leader') ?? apps[0];
  return leader === undefined ? 0 : partsOf(leader.cluster).sharedClock.estimate();
}

/** Checks that a tab's clock either agrees with the leader's, or is ahead and running at half speed to converge. */
export async function checkClock(
  app: App<Pick<Cluster, 'now'>>,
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
