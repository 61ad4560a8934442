import { VERSION_KEY } from '../addon.ts';
import type { ActionsDiagnosis } from '../index.ts';
import { executorOf, timeOf, type MemberContext } from './common/context.ts';
import { versionIn } from './common/stored-state.ts';

/** The part of `diagnose()` about actions. The ids and the arguments of timers are the app's data, so it has neither. */
export function diagnoseActions(context: MemberContext): ActionsDiagnosis {
  const { seam, mirror, options } = context;
  const version = mirror.items.get(VERSION_KEY);
  const executor = executorOf(context);
  const timers = context.timers.inOrder;
  const now = timeOf(context);
  return {
    version: options.version,
    highestVersion: version === undefined ? null : versionIn(version),
    executor: executor && {
      peer: executor.page,
      name: seam.nameOf(executor.page),
      isReachable: executor.page === seam.page() || seam.isReachable(executor.page),
    },
    timers: {
      count: timers.length,
      due: timers.filter(({ at }) => at <= now).length,
      firstAt: timers[0]?.at ?? null,
    },
  };
}
