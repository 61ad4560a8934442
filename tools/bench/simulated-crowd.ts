import { openGuest } from '../../src/library/guest.ts';
import type { Cluster } from '../../src/library/index.ts';
import { TabNetwork } from '../../src/sim/platform/network.ts';
import { WRITE_BYTES } from './loads.ts';

const OPTIONS = { app: 'bench', signaling: '/signaling' };
const KEY = 'public/key';
const VOTERS = 3;
const WRITES = 20;
const POLL_MS = 50;
const LIMIT_MS = 600_000;

/** One time for each write, from its start. */
export interface CrowdResult {
  readonly latenciesMs: readonly number[];
  /** Until the last guest shows the write, or a later one. Empty: no guest watches the key. */
  readonly lagsMs: readonly number[];
}

/** Writes at the leader of three simulated members, while `guests` watch the key. `periodMs` is 0 for writes back to back. */
export function simulateCrowd(seed: number, guests: number, periodMs: number): Promise<CrowdResult> {
  const network = new TabNetwork({ seed });
  const { time } = network;
  const run = async (): Promise<CrowdResult> => {
    const leader = await openMembers(network);
    const put = (number: number) => leader.put(KEY, String(number).padEnd(WRITE_BYTES));
    await put(0);
    const invitation = await leader.invite({ read: [KEY] });
    const crowd = await Promise.all(Array.from({ length: guests }, () => watch(network, invitation)));
    const untilShown = async (number: number): Promise<void> => {
      while (crowd.some((shownAt) => shownAt.length <= number)) await time.sleep(POLL_MS);
    };
    await untilShown(0);
    const starts: number[] = [];
    const latenciesMs: number[] = [];
    while (starts.length < WRITES) {
      const start = time.now;
      await put(starts.push(start));
      latenciesMs.push(time.now - start);
      if (start + periodMs > time.now) await time.sleep(start + periodMs - time.now);
    }
    await untilShown(WRITES);
    if (leader.status.role !== 'leader') throw new Error('The room’s creator is not the leader.');
    const lagOf = (start: number, at: number): number =>
      Math.max(...crowd.map((shownAt) => shownAt[at + 1] ?? NaN)) - start;
    return { latenciesMs, lagsMs: guests === 0 ? [] : starts.map(lagOf) };
  };
  return time.run(run(), LIMIT_MS);
}

/** Resolves with the founder. */
async function openMembers(network: TabNetwork): Promise<Cluster> {
  const founder = await network.openTab().openCluster({ ...OPTIONS, invitation: '' });
  for (let count = 1; count < VOTERS; count += 1)
    await network.openTab().openCluster({ ...OPTIONS, invitation: founder.invitation });
  while (founder.status.members.filter(({ kind }) => kind === 'voter').length < VOTERS)
    await network.time.sleep(POLL_MS);
  return founder;
}

/** Opens a guest with a view and a direct path. The result grows: for each number of a write, it has the time at which the view reached it. */
async function watch(network: TabNetwork, invitation: string): Promise<readonly number[]> {
  const guest = await network.openTab().inPage(() => openGuest({ ...OPTIONS, invitation }));
  const view = guest.live({ key: KEY });
  const shownAt: number[] = [];
  view.subscribe(() => {
    while (shownAt.length <= Number(view.getSnapshot().entries[0]?.value)) shownAt.push(network.time.now);
  });
  while (guest.status.path !== 'direct') await network.time.sleep(POLL_MS);
  return shownAt;
}
