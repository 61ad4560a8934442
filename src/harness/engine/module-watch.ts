import type { Failure } from '../../shared/base/results.ts';
import type { CustomStatus } from '../cluster/api.ts';
import { unreached } from '../cluster/endpoint.ts';
import { messageOf } from '../../core/common/error-text.ts';
import type { TestRun } from './test-run.ts';

const STATUS_TIMEOUT_MS = 3000;
const POLL_MS = 100;

/** Waits until every member runs the same instance of the user's module, and returns its status. */
export async function untilModuleRuns(run: TestRun): Promise<CustomStatus> {
  const deadline = performance.now() + run.options.progressLimitMs;
  for (;;) {
    const statuses = await statusesOf(run);
    const [first] = statuses.values();
    const instances = new Set([...statuses.values()].map((one) => one.outcome === 'ok' && one.instance));
    if (first?.outcome === 'ok' && instances.size === 1) return first;
    const isInTime = performance.now() < deadline;
    for (const [member, status] of statuses)
      if (status.outcome !== 'ok')
        run.need(
          isInTime && status.code !== 'invalid',
          `The algorithm does not run at ${member}: ${status.reason}`,
        );
    run.need(isInTime, 'The tabs run different versions of the algorithm. Reload all of them.');
    await run.pause(POLL_MS);
  }
}

/** What happened to the user's module during a run. */
export interface ModuleReview {
  /** An edit or a change of the voters has emptied its state, so the history says nothing about its correctness. */
  readonly isReplaced: boolean;
  /** The newest error of each member, without duplicates. */
  readonly errors: readonly string[];
}

/** Watches the voters until the run ends, because the instance does not show a change that was undone. */
export function watchModule(run: TestRun, before: CustomStatus): () => Promise<ModuleReview> {
  const { voters } = run;
  let haveChanged = false;
  const watch = async (): Promise<void> => {
    while (!run.signal.aborted) {
      // A tab whose node is down or starting knows no members.
      const { members } = await run.status().catch(() => ({ members: [] }));
      const now = members.filter(({ kind }) => kind === 'voter').map(({ name }) => name);
      haveChanged ||= now.length > 0 && now.join() !== voters.join();
      await run.nap(POLL_MS);
    }
  };
  void watch();
  return async () => {
    const statuses = [...(await statusesOf(run)).values()].filter((status) => status.outcome === 'ok');
    return {
      isReplaced: haveChanged || statuses.some(({ instance }) => instance !== before.instance),
      errors: [...new Set(statuses.flatMap(({ error }) => error ?? []))],
    };
  };
}

async function statusesOf(run: TestRun): Promise<Map<string, CustomStatus | Failure>> {
  const asked = run.members.map(async (member) => {
    const status = run.at(member).custom.status({ timeoutMs: STATUS_TIMEOUT_MS });
    return [member, await status.catch((error: unknown) => unreached(messageOf(error)))] as const;
  });
  return new Map(await Promise.all(asked));
}
