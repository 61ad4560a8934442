import { EXECUTOR_KEY, TRANSIENT_PREFIX } from '../../library/addon.ts';
import type { Lock, LockOptions } from '../../library/index.ts';
import type { SharedData } from '../../library/platform.ts';
import type { WriteResult } from '../../../shared/base/results.ts';
import type { Answer, Call } from '../contract/contract.ts';

/** Reports a call, and returns the functions that report its end. */
export type BeginCall = (call: Call) => {
  answer(response: Answer): void;
  /** Tracks a granted lock. Call the result when the lock's callback ends. */
  hold(signal: AbortSignal): () => void;
};

/**
 * Records the writes, linearizable reads and locks of an opening. All public calls consist of these, including `update`
 * and presence. Each call is reported before it leaves the page.
 */
export function recordCalls<V>(data: SharedData<V>, begin: BeginCall): void {
  const { calls } = data;
  const write = calls.write.bind(calls);

  calls.write = (instructions, ...rest) => {
    const call = begin({ f: 'write', instructions });
    return followed(write(instructions, ...rest), (result) =>
      call.answer(result === null ? { outcome: 'unknown' } : responseOf(result)),
    );
  };

  recordReads(data, begin);
  recordLocks(data, begin);
}

function recordLocks<V>({ calls, locks }: SharedData<V>, begin: BeginCall): void {
  const request = locks.request.bind(locks);
  const post = calls.post.bind(calls);
  let stealsSent = 0;

  calls.post = (message) => {
    if (message.type === 'lock' && message.wish.steal) stealsSent += 1;
    return post(message);
  };

  locks.request = (name, second, third) => {
    const [options, callback] = third === undefined ? [{}, second] : [second, third];
    if (typeof callback !== 'function') return request(name, second, third);
    const { mode = 'exclusive', steal = false } = Object(options) as LockOptions;
    const call = begin({ f: 'acquire', name: String(name), mode, steal });
    const sentBefore = stealsSent;
    return request(name, options, async (lock: Lock | null) => {
      const mayStealAgain = steal && stealsSent !== sentBefore + 1;
      if (lock === null) call.answer({ outcome: 'failed' });
      else call.answer({ outcome: 'granted', token: lock.token, ...(mayStealAgain && { mayStealAgain }) });
      const release = lock === null ? null : call.hold(locks.signalOf(lock));
      try {
        return await (callback as (lock: Lock | null) => unknown)(lock);
      } finally {
        release?.();
      }
    });
  };
}

/** Records the linearizable reads of a member or a guest. */
export function recordReads(data: Pick<SharedData<unknown>, 'items'>, begin: BeginCall): void {
  const items = data.items.bind(data);
  data.items = (of, options, place) => {
    if (options?.consistency === 'local' || isUpkeep(of)) return items(of, options, place);
    const call = begin({ f: 'read', of });
    return followed(items(of, options, place), (read) =>
      call.answer(read === null ? { outcome: 'failed' } : { outcome: 'read', items: read }),
    );
  };
}

/**
 * Whether a read is one that the actions add-on makes periodically, even in an idle tab. A guest reads the executor's
 * record, and a member also reads the receipts.
 */
export function isUpkeep(of: Parameters<SharedData<unknown>['items']>[0] | string): boolean {
  if (typeof of === 'object' && 'from' in of) return of.from === TRANSIENT_PREFIX;
  return [of].flat().every((key) => key === EXECUTOR_KEY);
}

/**
 * Calls `onEnd` with the result of `work`, or with null if it rejects. Returns the original promise, so that recording
 * does not change the order in which callbacks run.
 */
function followed<T>(work: Promise<T>, onEnd: (result: T | null) => void): Promise<T> {
  work.then(onEnd, () => onEnd(null));
  return work;
}

function responseOf(result: WriteResult): Answer {
  if (result.outcome === 'ok') return { outcome: 'written', applied: true, revision: result.index };
  if (result.code === 'assertion' && result.index !== undefined)
    return { outcome: 'written', applied: false, revision: result.index };
  return { outcome: result.outcome };
}
