import { mixSeed } from '../../../core/common/random.ts';
import type { TabNemesis } from '../conductor/nemesis.ts';
import { SimulatedNetwork } from './network.ts';
import { showRecorded, timelineOf, type ShownCall } from './timeline.ts';
import type { ExploreOptions, Scenario } from './types.ts';

/**
 * The maximum delay from the cluster's formation to the first fault. The delay is random, so that faults hit calls at
 * every stage.
 */
const MAX_START_MS = 100;
const POLL_MS = 5;
/** After the last fault, the tabs get this long to elect a leader for the final reads. */
const RECOVERY_MS = 3000;
/** The virtual time that one seed may take. */
const LIMIT_MS = 600_000;

const STUCK = `The scenario has not ended after ${LIMIT_MS / 60_000} minutes of virtual time. It may wait for a page that has ended, or for a real timer in place of network.sleep.`;

export interface SeedRun {
  /** The numbers and the descriptions of the faults that were injected. */
  readonly numbers: readonly number[];
  readonly injected: readonly string[];
  readonly hasHadEffect: boolean;
  readonly endedAtMs: number;
  /** How many operations were checked. */
  readonly operations: number;
  readonly failure: { readonly error: unknown; readonly timeline: readonly string[] } | null;
}

/** Runs the scenario once on a new network. Throws only for invalid options. */
export async function runSeed(
  scenario: Scenario,
  { faults, keep, ...options }: Omit<ExploreOptions, 'seeds' | 'shrink'>,
): Promise<SeedRun> {
  const network = new SimulatedNetwork(options);
  try {
    const seed = mixSeed(network.seed, 'nemesis') >>> 0;
    const nemesis = network.createNemesis({ ...(faults && { faults }), seed });
    nemesis.makeReplayable(keep ?? null);
    return await play(network, nemesis, scenario);
  } finally {
    network.close();
  }
}

async function play(network: SimulatedNetwork, nemesis: TabNemesis, scenario: Scenario): Promise<SeedRun> {
  const broken = new Promise<never>((_, reject) => {
    network.running.onError = reject;
    startNemesis(network, nemesis).catch(reject);
    void network.sleep(LIMIT_MS).then(() => reject(new Error(STUCK)));
  });
  /** The time at which `verify` started. Calls after it are the kit's final reads, not the scenario's. */
  let verifiedAtMs = Infinity;
  const work = async (): Promise<number> => {
    await scenario(network);
    await network.heal();
    await network.sleep(RECOVERY_MS);
    verifiedAtMs = network.now;
    return (await network.verify()).operations;
  };
  const ending = await Promise.race([work(), broken]).then(
    (operations) => ({ operations, failure: null }),
    (error: unknown) => {
      const calls = callsOf(network).filter(({ atMs }) => atMs < verifiedAtMs);
      return { operations: 0, failure: { error, timeline: timelineOf(nemesis.records, calls, network.now) } };
    },
  );
  const { records, injected, hasHadEffect } = nemesis;
  return {
    ...ending,
    numbers: records.map(({ number }) => number),
    injected,
    hasHadEffect,
    endedAtMs: network.now,
  };
}

function callsOf({ actionCalls, session }: SimulatedNetwork): ShownCall[] {
  const recorded = new Set([...session.log.byCluster().values()].flat());
  return [...actionCalls, ...[...recorded].flatMap(showRecorded)];
}

async function startNemesis(network: SimulatedNetwork, nemesis: TabNemesis): Promise<void> {
  const { session } = network;
  const hasFormed = async (): Promise<boolean> => {
    const statuses = await Promise.all(session.openTabs.map((tab) => session.statusesOf(tab)));
    const ready = statuses.filter((own) => own.some(({ isReady }) => isReady));
    return network.forming === 0 && ready.length >= 2;
  };
  while (!(await hasFormed())) await session.deps.sleep(POLL_MS);
  await session.deps.sleep(Math.floor(MAX_START_MS * network.random() ** 2));
  if (!nemesis.isStopped) await nemesis.start();
}
