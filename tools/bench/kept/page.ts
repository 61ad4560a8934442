import { withActions, type ActionMap } from '../../../src/library/actions/index.ts';
import { openGuest } from '../../../src/library/guest.ts';
import { isGuestLink, openCluster } from '../../../src/library/index.ts';

// An app that opens the room of its link by itself, as `tabraft keep` needs it. It draws nothing.

const options = { app: 'kept', signaling: '/signaling' };
const actions: ActionMap<string> = {
  async visit(tx) {
    tx.put('visits', String(Number((await tx.get('visits'))?.value ?? 0) + 1));
  },
};

const MAX_CALLS = 100_000;
const PAUSE_MS = 20;
let isFinishing = false;
let longestCall = Promise.resolve(0);

async function callOf(invitation: string): Promise<() => Promise<unknown>> {
  if (isGuestLink(invitation)) {
    const rules = withActions(await openGuest({ ...options, invitation }), { version: 1, actions });
    return () => rules.run('visit');
  }
  const room = await openCluster({ ...options, invitation });
  await room.ready();
  return () => room.put('key', 'value');
}

async function timeCalls(call: () => Promise<unknown>): Promise<number> {
  let longestMs = 0;
  for (let count = 0; count < MAX_CALLS && !isFinishing; count += 1) {
    const startedAt = performance.now();
    await call();
    longestMs = Math.max(longestMs, performance.now() - startedAt);
    await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
  }
  return longestMs;
}

const kept = {
  /** Opens the link's room, or founds one. Returns the links for members and for guests. */
  async host(): Promise<{ member: string; guest: string }> {
    const room = await openCluster({ ...options, invitation: location.hash });
    withActions(room, { version: 1, actions });
    await room.ready();
    const guest = await room.invite({ name: 'friends', read: ['visits'], actions: ['visit'] });
    return { member: room.invitation, guest };
  },
  /** A guest with a new id comes, watches a key, runs an action, and goes. */
  async visit(invitation: string): Promise<void> {
    localStorage.clear();
    const guest = await openGuest({ ...options, invitation });
    guest.live({ key: 'visits' });
    await withActions(guest, { version: 1, actions }).run('visit');
    await guest.close();
  },
  /** Makes one call after the other until `finish`: a member's writes, or a guest's actions. Resolves after the first. */
  async begin(invitation: string): Promise<void> {
    const call = await callOf(invitation);
    await call();
    longestCall = timeCalls(call);
  },
  /** Returns how long the slowest call took. Throws if one has failed. */
  finish(): Promise<number> {
    isFinishing = true;
    return longestCall;
  },
};

declare global {
  interface Window {
    kept: typeof kept;
  }
}

window.kept = kept;
if (location.hash !== '') await kept.host();
