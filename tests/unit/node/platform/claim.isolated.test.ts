import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { claimMember } from '../../../../src/node/platform/claim.ts';
import { BROWSER_WORKER } from '../../../../src/node/platform/browser-platform.ts';

const CLUSTER = 'cluster-of-tests';
/** The names of the locks that are held. */
let held = new Set<string>();

/** Grants a free lock. A request for a lock that is held waits until its signal aborts. */
async function request(
  name: string,
  { ifAvailable = false, signal }: LockOptions,
  use: (lock: object | null) => unknown,
): Promise<void> {
  if (!held.has(name)) {
    held.add(name);
    await use({ name });
    held.delete(name);
  } else if (ifAvailable) await use(null);
  else
    await new Promise((_, reject) => {
      signal?.addEventListener('abort', () => reject(signal.reason as Error));
    });
}

beforeEach(() => {
  held = new Set();
  const query = () => Promise.resolve({ held: Array.from(held, (name) => ({ name })) });
  vi.stubGlobal('navigator', { locks: { request, query } });
  // The real one needs three seconds.
  vi.spyOn(AbortSignal, 'timeout').mockImplementation(() => {
    const controller = new AbortController();
    setTimeout(() => controller.abort(new DOMException('too late', 'TimeoutError')), 10);
    return controller.signal;
  });
});
afterEach(() => {
  vi.unstubAllGlobals();
  vi.restoreAllMocks();
});

const lockOf = (memberId: string): string => `tabraft/${CLUSTER}/${memberId}`;
const claim = (
  preferredMember: string | null,
  isSameMember: boolean,
  stored: readonly string[],
  lastLeader: string | null = null,
) =>
  claimMember(BROWSER_WORKER, CLUSTER, { preferredMember, lastLeader, isSameMember }, () =>
    Promise.resolve(stored),
  );

describe('a tab', () => {
  it('claims its previous member, otherwise any free member, otherwise a new one', async () => {
    expect(await claim('B', false, ['A', 'B'])).toMatchObject({ memberId: 'B', isNew: false });
    expect(await claim('B', false, ['A', 'B'])).toMatchObject({ memberId: 'A', isNew: false });
    expect(await claim('B', false, ['A', 'B'])).toMatchObject({ isNew: true });
  });

  it('waits only for its own member’s lock', async () => {
    held = new Set([lockOf('A'), lockOf('B')]);
    const timeout = vi.spyOn(AbortSignal, 'timeout');
    await claim(null, false, ['A', 'B']);
    expect(timeout).not.toHaveBeenCalled();
    await claim('B', false, ['A', 'B']);
    expect(timeout).toHaveBeenCalledOnce();
  });

  it('that is new prefers the last leader’s member, which may be the sole voter', async () => {
    expect(await claim(null, false, ['A', 'B', 'C'], 'C')).toMatchObject({ memberId: 'C' });
    expect(await claim('B', false, ['A', 'B', 'C'], 'A')).toMatchObject({ memberId: 'B' });
  });

  it('whose node restarts automatically claims only the same member', async () => {
    const claimed = await claim('B', true, ['A', 'B']);
    await expect(claim('B', true, ['A', 'B'])).rejects.toMatchObject({ kind: 'blocked' });
    claimed.release();
    await expect(claim('B', true, ['A'])).rejects.toMatchObject({ kind: 'deleted' });
    expect(held.has(lockOf('A'))).toBe(false);
  });
});

describe('a stand-in', () => {
  it('holds a stand-in lock along with its member’s lock, and releases both together', async () => {
    const wanted = { preferredMember: 'B', lastLeader: null, isSameMember: true, isStandIn: true };
    const claimed = await claimMember(BROWSER_WORKER, CLUSTER, wanted, () => Promise.resolve(['A', 'B']));
    expect([...held]).toEqual([lockOf('B'), `stand-in/${lockOf('B')}`]);
    claimed.release();
    await vi.waitFor(() => expect([...held]).toEqual([]));
  });
});
