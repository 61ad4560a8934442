import { COMES_BACK } from '../common/invariant-names.ts';
import { checkIdle, levelsIn, levelsOfReplica, type Level } from '../invariants/idle-levels.ts';
import type { Violation } from '../invariants/invariants.ts';
import type { SimNode } from '../nodes/node.ts';
import { nameOf, type World } from './world.ts';
import { EMPTY_WRITE } from './world-run.ts';

const LIMIT_MS = 60_000;
const POLL_MS = 50;

/** Ends the remaining faults of a node-level run, and checks that each node can write and becomes idle. */
export async function checkIdleWorld(world: World): Promise<Violation | null> {
  const { scheduler, invariants } = world;
  const deadline = scheduler.now + LIMIT_MS;
  const served = (): SimNode[] => world.members().filter((node) => world.isServed(node));
  const pause = async (): Promise<boolean> => {
    await world.runUntil(scheduler.now + POLL_MS);
    return invariants.violation === null && scheduler.now < deadline;
  };
  const work = async (): Promise<string[]> => {
    const writes = new Map<SimNode, string>();
    const failing = (): SimNode[] => served().filter((node) => writes.get(node) !== 'ok');
    do {
      for (const node of failing().filter((each) => writes.get(each) !== 'pending')) {
        writes.set(node, 'pending');
        node.driver.request(EMPTY_WRITE, 1000, ({ outcome }) => writes.set(node, outcome));
      }
    } while ((await pause()) && failing().length > 0);
    return failing().map(({ id }) => `${nameOf(id)} cannot write`);
  };

  world.nemesis.endLastingFaults();
  // Restart the nodes whose pages have ended, because a real node would have ended with its page.
  for (const node of world.members()) if (world.coordination?.hasEndedPageOf(node) === true) node.restart();
  const left = await checkIdle({ work, pause, levels: () => levelsOf(served()) });
  if (left.length > 0) invariants.violate(COMES_BACK, left.join('; '));
  return invariants.violation;
}

function levelsOf(nodes: readonly SimNode[]): Level[] {
  const present = new Set(nodes.map(({ id }) => id));
  return nodes.flatMap((node) =>
    levelsIn(nameOf(node.id), [
      ...levelsOfReplica(node.replica, present),
      { what: 'timers', now: node.process.timers, idle: idleTimersOf(node) },
    ]),
  );
}

/**
 * Raft has a timer for its ticks, and so do the registers. A node that owns keys also renews its lease, and the leader
 * watches for the expiry of all such leases. A trace has a timer for its next flush.
 */
function idleTimersOf({ registers, lease, values, raft, machine, parts }: SimNode): number {
  const tickers = registers === null ? 1 : 2;
  const renews = lease.id !== null && values.isOwner(lease.id);
  const watchesExpiry = raft.leadership !== null && machine.nextEndMs !== null;
  return tickers + Number(renews) + Number(watchesExpiry) + Number(parts.traces !== null);
}
