import { withActions, type ActionMap } from '../../src/actions/index.ts';
import { openGuest } from '../../src/cluster/guest.ts';
import { openCluster } from '../../src/cluster/index.ts';

// An app that opens the room of its link by itself, as `tabraft keep` needs it. It draws nothing.

const options = { app: 'kept', signaling: '/signaling' };
const actions: ActionMap<string> = {
  async visit(tx) {
    tx.put('visits', String(Number((await tx.get('visits'))?.value ?? 0) + 1));
  },
};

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
};

declare global {
  interface Window {
    kept: typeof kept;
  }
}

window.kept = kept;
if (location.hash !== '') await kept.host();
