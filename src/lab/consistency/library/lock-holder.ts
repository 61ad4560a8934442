import type { Lock } from '../../../tab/index.ts';
import type { Caller } from './caller.ts';

const PROBE_MS = 250;

export interface Holding {
  readonly member: string;
  readonly name: string;
  readonly mode: Lock['mode'];
  /** The holder works until this returns true, or until it loses the lock. */
  isDone(heldForMs: number): boolean;
}

/**
 * Requests a lock, writes under it, and holds it for a while. The history records the lock as held until the last probe
 * that found its signal not aborted, so the checker can detect two tabs that both believe they hold it. Returns whether
 * the lock was granted.
 */
export async function holdLock(caller: Caller, holding: Holding): Promise<boolean> {
  const { member, name, mode } = holding;
  const { recorder, releases, run } = caller;
  const turn = caller.uniqueName();
  const id = name + turn;
  const request = { f: 'acquire', key: name, value: { mode, ifAvailable: false, steal: false } } as const;
  let heldAt = performance.now();
  recorder.record('invoke', request);
  const response = await caller.call(member, 'acquire', id, name, mode);
  const token = response.outcome === 'ok' ? response.value : null;
  // A grant that the client never saw can be recorded as a failure, because it only delays other clients.
  recorder.record(token === null ? 'fail' : 'ok', request, { value: token });
  if (token === null) return false;

  const grantedAt = performance.now();
  const then = [{ put: name, value: turn }];
  const written = await caller.transact(member, { if: [{ lock: name, token }], then, else: [] });
  const isHeld = async (call: 'holds' | 'end'): Promise<boolean> => {
    const calledAt = performance.now();
    const found = await caller.call(member, call, id);
    if (found.outcome !== 'ok' || !found.value) return false;
    heldAt = calledAt;
    return true;
  };
  while (!holding.isDone(performance.now() - grantedAt) && (await isHeld('holds'))) await run.nap(PROBE_MS);
  // If the write's outcome is unknown, it may still be applied under the lock, so record `lose` instead of `release`.
  const isReleased = (await isHeld('end')) && written.outcome !== 'unknown';
  const ending = { f: isReleased ? 'release' : 'lose', key: name, value: token } as const;
  releases.record('invoke', ending, {}, heldAt);
  releases.record(isReleased ? 'ok' : 'info', ending);
  return true;
}
