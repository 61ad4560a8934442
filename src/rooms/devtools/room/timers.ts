import {
  FAILURES_KEY,
  failuresIn,
  timerIn,
  TIMERS_PREFIX,
  type FailedTimer,
  type ScheduledTimer,
} from '../../library/actions/stored-state.ts';
import { rangeOfPrefix, VERSION_KEY } from '../../library/addon.ts';
import type { MemberTarget } from './target.ts';
import { scan } from './scan.ts';

const MAX_TIMERS = 100;

export interface Timers {
  readonly count: number;
  /** The timers that are due first, in that order. */
  readonly next: readonly (ScheduledTimer & { readonly id: string })[];
  /** The most recent failures, newest first. */
  readonly failures: readonly FailedTimer[];
  /** The highest actions version that has run in the room, or null if none has. */
  readonly version: string | null;
}

/** Reads the timers from this tab's replica. The tab need not have called `withActions`. */
export async function readTimers({ seam }: MemberTarget, signal: AbortSignal): Promise<Timers> {
  let count = 0;
  let next: Timers['next'] = [];
  for await (const items of scan(seam, rangeOfPrefix(TIMERS_PREFIX), signal)) {
    const timers = items.map((item) => ({ ...timerIn(item), id: item.key.slice(TIMERS_PREFIX.length) }));
    count += timers.length;
    next = [...next, ...timers].sort((one, other) => one.at - other.at).slice(0, MAX_TIMERS);
  }
  const [failures] = await seam.read([FAILURES_KEY], { consistency: 'local' });
  const [version] = await seam.read([VERSION_KEY], { consistency: 'local' });
  return { count, next, failures: failuresIn(failures).reverse(), version: version?.value ?? null };
}
