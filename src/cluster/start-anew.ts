import type { NodeConfig } from '../config/node-config.ts';
import { invalid } from './cluster-error.ts';
import type { ClusterTab } from './cluster-tab.ts';
import type { AppHandle } from './supervisor/app-handle.ts';
import { whyNotStartAnew } from './supervisor/phase.ts';
import type { StandIns } from './supervisor/stand-ins.ts';

/** Moves a tab to the successor of its cluster, which it founds if no other tab has. Closes `standIns` before it moves. */
export async function startAnew<V>(
  { supervisor, catalog, data, setup }: ClusterTab<AppHandle, NodeConfig, V>,
  run: AppHandle,
  standIns: StandIns,
): Promise<void> {
  const refusal = whyNotStartAnew(run.status);
  if (refusal !== null) throw invalid(refusal);
  const { keys: former } = supervisor;
  try {
    const start = (await run.survivors?.agree(() => standIns.isSearching)) ?? { state: null };
    await standIns.close();
    if ('successor' in start) {
      await catalog.redirect(former.secret, start.successor);
      data.forgetRevisions();
      await supervisor.moveTo(await setup.platform.deriveKeys(start.successor, setup.app));
    } else {
      await supervisor.startAnew(start.state);
      if (supervisor.keys !== former) await catalog.redirect(former.secret, supervisor.keys.secret);
    }
  } catch (error) {
    run.survivors?.giveUp();
    throw error;
  }
}
