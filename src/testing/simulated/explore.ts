import { env } from 'node:process';
import { messageOf } from '../../core/error-text.ts';
import { mixSeed } from '../../core/random.ts';
import { checkOptions, countOf } from '../conductor.ts';
import type { TabNemesis } from '../nemesis.ts';
import { SimulatedNetwork } from './network.ts';
import type { Explored, ExploreOptions, Scenario } from './types.ts';

const DEFAULT_SEEDS = 50;
/** The first fault comes at most this long after the cluster has formed, so that it meets calls at every stage. */
const MAX_START_MS = 100;
const POLL_MS = 5;
/** After the last fault, the tabs get this long to elect a leader for the final reads. */
const RECOVERY_MS = 3000;
/** The virtual time that one seed may take. */
const LIMIT_MS = 600_000;

/**
 * Runs a scenario once for each seed, each time on a new network. The nemesis injects random faults once two tabs are
 * ready, until the scenario ends or calls `heal`. Then the history is verified. Rejects at the first seed that fails.
 */
export async function explore(scenario: Scenario, options: ExploreOptions = {}): Promise<Explored> {
  if (typeof scenario !== 'function') throw new TypeError('explore: expected a function');
  checkOptions('explore', options, ['seeds', 'seed', 'faults', 'latencyMs']);
  const { seeds = DEFAULT_SEEDS, faults, ...rest } = options;
  const given = env['TABRAFT_SEED'] ?? '';
  const only =
    given === '' ? options.seed : countOf('TABRAFT_SEED', /^\d+$/.test(given) ? Number(given) : given);
  const all =
    only === undefined ? Array.from({ length: countOf('seeds', seeds, 1) }, (_, at) => at + 1) : [only];
  const total = { seeds: all.length, faults: 0, operations: 0 };
  let hasHadEffect = false;
  for (const seed of all) {
    const network = new SimulatedNetwork({ ...rest, seed });
    const nemesis = network.createNemesis({
      ...(faults && { faults }),
      seed: mixSeed(seed, 'nemesis') >>> 0,
    });
    try {
      total.operations += await runSeed(network, nemesis, scenario);
    } catch (error) {
      const lines = [
        `Seed ${seed} fails: ${messageOf(error)}`,
        `Faults: ${nemesis.injected.join(', ') || 'none so far'}.`,
        `To repeat it, pass { seed: ${seed} } to explore, or set TABRAFT_SEED=${seed}.`,
      ];
      throw Object.assign(new Error(lines.join('\n'), { cause: error }), { seed });
    } finally {
      network.close();
    }
    total.faults += nemesis.injected.length;
    hasHadEffect ||= nemesis.hasHadEffect;
  }
  if (hasHadEffect || only !== undefined) return total;
  throw new Error(
    `No fault hit anything in ${all.length} seeds. Faults start once two tabs are ready, so the scenario must go on after that.`,
  );
}

/** Resolves with the number of operations that were checked. */
async function runSeed(network: SimulatedNetwork, nemesis: TabNemesis, scenario: Scenario): Promise<number> {
  const { running } = network;
  const broken = new Promise<never>((_, reject) => {
    running.onError = reject;
    startNemesis(network, nemesis).catch(reject);
    void network.sleep(LIMIT_MS).then(() => reject(new Error(STUCK)));
  });
  const play = async (): Promise<number> => {
    await scenario(network);
    await network.heal();
    await network.sleep(RECOVERY_MS);
    return (await network.verify()).operations;
  };
  return Promise.race([play(), broken]);
}

const STUCK = `The scenario has not ended after ${LIMIT_MS / 60_000} minutes of virtual time. It may wait for a page that has ended, or for a real timer in place of network.sleep.`;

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
