import { electorates, isQuorum } from '../../core/raft/configuration.ts';
import type { MemberId } from '../../core/common/ids.ts';
import { encodeTransaction } from '../../core/kv/instruction.ts';
import { CLUSTER_VERSION } from '../../core/common/cluster-version.ts';
import { encodeEnvelope } from '../../core/session/envelope.ts';
import { drawOne, createRandom, nextFraction, nextInteger } from '../../core/common/random.ts';
import { judgeHistory } from '../invariants/judge.ts';
import type { SimNode } from '../nodes/node.ts';
import { drawFaults, drawMix, keptFaults, SAFETY_MS, type Mix } from '../common/schedule.ts';
import type { Steering } from '../nodes/steering.ts';
import { nameOf, World } from './world.ts';
import type { SeedOptions, RunResult } from '../invariants/result.ts';

export const EMPTY_WRITE = {
  kind: 'command',
  command: encodeEnvelope({ kind: 'plain', command: encodeTransaction([]) }),
  repeatable: false,
} as const;

/** The time limit for a majority without faults to elect a leader, commit and converge. */
const RECOVERY_MS = 30_000;
const SETTLE_MS = 3000;
const POLL_MS = 250;
/** How long the majority must then keep its leader. */
const CALM_MS = 8000;
/** The extra time in which the cluster must free the keys and locks that tabs have left or released. */
const OWNED_MS = 5000;

/** The cluster of a seed, with its clients and faults, before anything has run. */
export function createWorld(
  options: SeedOptions & { readonly algorithm: Mix['algorithm'] },
  steering?: Steering,
): World {
  const { seed, nodes, mutant, profile } = options;
  const mix = drawMix(seed, nodes, options.algorithm, profile);
  // A mutant's state machine cannot act as the simulated later release, so use only the real cluster version. Otherwise
  // the run would fail even without the mutant's bug.
  const isTooNew = mutant?.machine !== undefined && mix.laterLevel !== undefined;
  return new World({
    seed,
    mix: isTooNew ? { ...mix, levels: [CLUSTER_VERSION] } : mix,
    faults: options.faults ?? keptFaults(drawFaults(seed, options.algorithm, profile), options.keep),
    mutant,
    narrate: options.narrate ?? null,
    traces: options.traces ?? null,
    ...(steering && { steering }),
  });
}

/** A safety phase with faults comes first. Then a liveness phase follows, in which a majority has no faults. */
export async function playWorld(world: World, seed: number): Promise<RunResult> {
  await world.runUntil(SAFETY_MS);
  let isLost = false;
  if (world.invariants.violation === null) {
    isLost = !hasQuorum(world, world.members());
    if (isLost) world.coordination?.finish([]);
    else await checkLiveness(world, seed);
  }
  const violation = world.invariants.violation ?? judgeHistory(world.history);
  const clients = [...world.clients, ...(world.coordination === null ? [] : [world.coordination])];
  return {
    seed,
    violation,
    hash: world.hash.digest(),
    steps: world.scheduler.steps,
    virtualMs: world.scheduler.now,
    operations: sum(clients.map(({ operations }) => operations)),
    acknowledged: sum(clients.map(({ acknowledged }) => acknowledged)),
    elections: world.coverage.get('becomes leader') ?? 0,
    committed: world.invariants.commitIndex,
    isLost,
    faults: world.faults,
    coverage: world.coverage,
  };
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

export function hasQuorum(world: World, there: readonly SimNode[]): boolean {
  const ids = new Set<MemberId>(there.map(({ id }) => id));
  const configurations = [
    world.configuration(),
    ...there.flatMap(({ raft }) => raft.configurations.map(({ configuration }) => configuration)),
  ];
  return configurations.every((configuration) => isQuorum(electorates(configuration), (id) => ids.has(id)));
}

/**
 * Ends the faults for a majority. It must elect a leader, commit a write, serve a read and converge. Then it must keep
 * its leader, even if a minority is still faulty.
 */
async function checkLiveness(world: World, seed: number): Promise<void> {
  const { scheduler, nemesis, invariants } = world;
  for (const client of world.clients) client.stop();
  if (world.coordination !== null) world.coordination.isBusy = false;
  nemesis.healAll();
  world.settleRegisters();
  // Moves the registers to the voters first, because a set of two replicas cannot lose one.
  if (world.hasRegisters) await world.runUntil(scheduler.now + SETTLE_MS);
  const faulty = keepSomeInTrouble(world, seed);
  const healthy = (): SimNode[] => world.members().filter((node) => node !== faulty && world.isServed(node));
  const deadline = scheduler.now + RECOVERY_MS;
  const progress = { isWritten: false };
  const write = (): void => {
    const [node] = healthy();
    node?.driver.request(EMPTY_WRITE, 1000, ({ outcome }) => {
      progress.isWritten ||= outcome === 'ok';
    });
  };
  for (;;) {
    if (!progress.isWritten) write();
    await world.runUntil(scheduler.now + POLL_MS);
    if (invariants.violation !== null) return;
    if (progress.isWritten && hasConverged(healthy())) break;
    if (scheduler.now < deadline) continue;
    invariants.violate('liveness', describeTrouble(healthy(), progress.isWritten));
    return;
  }
  await checkReads(world, healthy());
  if (world.hasRegisters) await checkRegisters(world, healthy());
  await checkStability(world, healthy());
  await checkCoordination(world, healthy);
}

/** Leaves at most one voter crashed, or cut off in one direction or both. The others are a majority. */
function keepSomeInTrouble(world: World, seed: number): SimNode | null {
  const random = createRandom(seed ^ 0x11fe);
  const members = world.members();
  const node = drawOne(random, members);
  if (node === undefined || nextFraction(random) < 0.3) return null;
  if (!world.canLoseReplicas(new Set([node.id]))) return null;
  if (
    !hasQuorum(
      world,
      members.filter((other) => other !== node),
    )
  )
    return null;
  const kind = nextInteger(random, 0, 3);
  world.narrate(
    `${nameOf(node.id)} stays in trouble (${['crashed', 'deaf', 'mute', 'cut off'][kind] ?? ''})`,
  );
  if (kind === 0) node.crashForGood();
  if (kind === 1) world.nemesis.cut((_, to) => to === node.id);
  if (kind === 2) world.nemesis.cut((from) => from === node.id);
  if (kind === 3) world.nemesis.cut((from, to) => (from === node.id) !== (to === node.id));
  return node;
}

function hasConverged(nodes: readonly SimNode[]): boolean {
  const leaders = nodes.filter(({ raft }) => raft.role === 'leader');
  const [leader] = leaders;
  if (leader === undefined || leaders.length > 1) return false;
  return nodes.every(
    ({ raft }) =>
      raft.appliedIndex === leader.raft.commitIndex &&
      (raft.observers.parent === null ? raft.leader === leader.id : raft.leader !== null),
  );
}

function describeTrouble(nodes: readonly SimNode[], written: boolean): string {
  const states = nodes.map(({ id, raft, isUp }) => {
    const where = `term ${raft.term}, applied ${raft.appliedIndex} of ${raft.log.lastIndex}`;
    return `${nameOf(id)} is ${isUp ? raft.role : 'down'} (${where}, follows ${raft.leader === null ? 'nobody' : nameOf(raft.leader)})`;
  });
  const what = written ? 'the nodes disagree' : 'nothing is committed';
  return `${RECOVERY_MS / 1000} s after the faults ended, ${what}: ${states.join('; ')}`;
}

async function checkReads(world: World, nodes: readonly SimNode[]): Promise<void> {
  const { scheduler, invariants } = world;
  const answered = new Set<SimNode>();
  const ask = (node: SimNode): void =>
    node.driver.request({ kind: 'read' }, 5000, (result) => {
      if (result.outcome === 'ok') answered.add(node);
      // Retry, because the node's pending requests will soon finish.
      else if (result.code === 'overloaded') scheduler.at(scheduler.now + POLL_MS, () => ask(node));
    });
  for (const node of nodes) ask(node);
  await world.runUntil(scheduler.now + 6000);
  const silent = nodes.find((node) => !answered.has(node) && world.isServed(node));
  if (silent !== undefined)
    invariants.violate('liveness', `${nameOf(silent.id)} cannot serve a linearizable read`);
}

/** The registers have moved to the current voters. Every node must serve a read of them. */
async function checkRegisters(world: World, nodes: readonly SimNode[]): Promise<void> {
  const { scheduler, invariants } = world;
  const answered = new Set<SimNode>();
  const ask = (node: SimNode): void =>
    node.registers?.request({ kind: 'read', key: 'k1' }, 2000, ({ outcome }) => {
      if (outcome === 'ok') answered.add(node);
      else if (scheduler.now < deadline) ask(node);
    });
  const deadline = scheduler.now + RECOVERY_MS;
  for (const node of nodes) ask(node);
  const silent = (): SimNode | undefined => nodes.find((node) => !answered.has(node) && world.isMember(node));
  while (silent() !== undefined && scheduler.now < deadline) await world.runUntil(scheduler.now + POLL_MS);
  const node = silent();
  if (node === undefined) return;
  invariants.violate('liveness', `${nameOf(node.id)} cannot read a register (${world.describeEpochs()})`);
}

/** The cluster must free the keys and locks of dead tabs, even if no client writes. */
async function checkCoordination(world: World, healthy: () => readonly SimNode[]): Promise<void> {
  const { coordination, scheduler, invariants } = world;
  if (coordination === null || invariants.violation !== null) return;
  // Wait until the nodes are idle. A recent replacement of the faulty node may still be fetching the state, and on a
  // slow network lock requests may still be queued.
  const isBusy = ({ values, replica }: SimNode): boolean => !values.hasRevisions || replica.locks.isUsed;
  const deadline = scheduler.now + RECOVERY_MS;
  while (healthy().some(isBusy) && scheduler.now < deadline) await world.runUntil(scheduler.now + POLL_MS);
  const nodes = healthy();
  await world.runUntil(scheduler.now + OWNED_MS);
  coordination.finish(nodes);
}

/** A node that is cut off must neither disturb a working majority (§9.6) nor keep raising its term. */
async function checkStability(world: World, nodes: readonly SimNode[]): Promise<void> {
  const { scheduler, invariants } = world;
  const everyone = world.members();
  // Treat a node at term 0 as being in the leader's term, because it has just joined and has yet to learn that term.
  const leaderTerm = nodes.find(({ raft }) => raft.role === 'leader')?.raft.term ?? 0;
  const termsBefore = everyone.map(({ raft }) => (raft.term === 0 ? leaderTerm : raft.term));
  const leaderBefore = nodes.find(({ raft }) => raft.role === 'leader')?.id;
  await world.runUntil(scheduler.now + CALM_MS);
  if (invariants.violation !== null) return;
  const leaderAfter = nodes.find(({ raft }) => raft.role === 'leader')?.id;
  if (leaderAfter !== leaderBefore)
    invariants.violate('stable leader', 'the leader of a healthy majority was deposed');
  for (const [position, node] of everyone.entries()) {
    const rise = node.raft.term - (termsBefore[position] ?? 0);
    if (rise > 1)
      invariants.violate('stable terms', `${nameOf(node.id)} raised its term by ${rise} in ${CALM_MS} ms`);
  }
}
