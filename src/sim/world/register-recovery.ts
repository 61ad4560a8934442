/** The last phase of an `abd` seed: members are removed while transfers stall, and the registers must recover. */

import { handoverQuorumOf } from '../../core/abd/epochs.ts';
import type { MemberId } from '../../core/common/ids.ts';
import { createRandom, drawOne, nextFraction, nextInteger, type Random } from '../../core/common/random.ts';
import { findMember, voters } from '../../core/raft/configuration.ts';
import type { Violation } from '../invariants/invariants.ts';
import { judgeHistory } from '../invariants/judge.ts';
import { NO_NETWORK_FAULTS } from '../nodes/network.ts';
import type { SimNode } from '../nodes/node.ts';
import { checkIdleWorld } from './idle-world.ts';
import { nameOf, type World } from './world.ts';
import { hasQuorum } from './world-run.ts';

export const REMOVAL_IN_TRANSFER = 'remove-in-transfer';

const ROUNDS = 2;
const STEPS = 6;
const CLIENTS = 2;
const REMOVAL_MS = 10_000;
const RECOVERY_MS = 30_000;
const POLL_MS = 250;

/**
 * Continues a run whose faults have all ended.
 *
 * It adds two rounds, which do not affect the trace hash. `--keep` cannot remove them, and lab links omit them.
 */
export async function checkRegisterRecovery(world: World, seed: number): Promise<Violation | null> {
  const random = createRandom(seed ^ 0xca7c);
  for (let count = 1; count <= CLIENTS; count += 1) world.addClient(`r${count}`);
  for (let round = 0; round < ROUNDS && world.invariants.violation === null; round += 1) {
    await disturb(world, random);
    await checkRecovery(world);
  }
  for (const client of world.clients) client.stop();
  return world.invariants.violation ?? judgeHistory(world.history) ?? (await checkIdleWorld(world));
}

/** Holds back the pages for some members, while the replica set changes and members restart or leave for good. */
async function disturb(world: World, random: Random): Promise<void> {
  const { network, scheduler } = world;
  const starved = new Set(world.members().flatMap(({ id }) => (nextFraction(random) < 0.4 ? [id] : [])));
  world.narrate(`register pages are held for ${[...starved].map(nameOf).join('') || 'no member'}`);
  network.isHeld = ({ type, to }) => type === 'registerTransferResponse' && starved.has(to);
  const probability = 0.1 * nextFraction(random);
  network.faults = {
    ...NO_NETWORK_FAULTS,
    lossProbability: probability,
    duplicateProbability: probability,
    reorderProbability: probability,
    reorderMs: 1000,
  };
  for (let step = 0; step < STEPS && world.invariants.violation === null; step += 1) {
    const node = drawOne(random, world.members());
    const choice = nextFraction(random);
    if (choice < 0.4) world.moveRegisters(nextInteger(random, 0, 0xffff));
    else if (choice < 0.55) node?.restart();
    else if (node !== undefined && canLose(world, node)) await remove(world, node);
    await world.runUntil(scheduler.now + nextInteger(random, 100, 1200));
  }
  network.isHeld = () => false;
  network.faults = { ...NO_NETWORK_FAULTS };
  network.releaseHeld();
  world.settleRegisters();
}

/** Whether the other members provably have the data, by the conditions in docs/decisions/consensus.md. */
function canLose(world: World, lost: SimNode): boolean {
  const others = world.members().filter((node) => node !== lost);
  const { number, replicas, previous } = world.newestEpoch();
  const halfRemains = (ids: readonly MemberId[]): boolean =>
    others.filter(({ id }) => ids.includes(id)).length >= handoverQuorumOf(ids);
  const isReady = (nodes: readonly SimNode[], epoch: number): boolean =>
    nodes.some(({ disk }) => disk.storedRegisters.state.ready >= epoch);
  if (!world.isMember(lost) || !hasQuorum(world, others) || !halfRemains(replicas)) return false;
  // Once a replica is ready, the next epoch may begin, and the previous one is no longer a source.
  if (isReady(world.members(), number)) return isReady(others, number);
  return previous !== null && halfRemains(previous) && isReady(others, number - 1);
}

/** The member's tab closes for good, and a user removes the member. */
async function remove(world: World, lost: SimNode): Promise<void> {
  const { scheduler, invariants } = world;
  const { replicas, ready } = world.newestEpoch();
  world.onFault(ready.length < replicas.length ? REMOVAL_IN_TRANSFER : 'remove');
  world.settleRegisters();
  world.wipe(lost);
  const deadline = scheduler.now + REMOVAL_MS;
  const isListed = (): boolean => findMember(world.configuration(), lost.id) !== null;
  while (isListed() && scheduler.now < deadline && invariants.violation === null) {
    const leader = world.members().find(({ isUp, raft }) => isUp && raft.role === 'leader');
    leader?.driver.request(
      { kind: 'change', changes: [{ kind: 'remove', id: lost.id }] },
      POLL_MS,
      () => undefined,
    );
    await world.runUntil(scheduler.now + POLL_MS);
  }
}

/** Every live voter must become a ready replica, and every member must then serve a read. */
async function checkRecovery(world: World): Promise<void> {
  const { scheduler, invariants } = world;
  const answered = new Set<SimNode>();
  const deadline = scheduler.now + RECOVERY_MS;
  while (invariants.violation === null) {
    const members = world.members().filter((node) => world.isMember(node));
    const { ready } = world.newestEpoch();
    const wanted = voters(world.configuration());
    const late = members.find(({ id }) => wanted.includes(id) && !ready.includes(id));
    const silent = members.filter((node) => !answered.has(node));
    const node = late ?? silent[0];
    if (node === undefined) return;
    if (scheduler.now >= deadline) {
      const what = late === undefined ? 'cannot read a register' : 'does not become a ready replica';
      invariants.violate('liveness', `${nameOf(node.id)} ${what} (${world.describeEpochs()})`);
      return;
    }
    for (const reader of late === undefined ? silent : [])
      reader.registers?.request({ kind: 'read', key: 'k1' }, 2000, ({ outcome }) => {
        if (outcome === 'ok') answered.add(reader);
      });
    await world.runUntil(scheduler.now + POLL_MS);
  }
}
