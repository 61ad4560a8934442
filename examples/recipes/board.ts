// Opens the room once for the whole page, as a member or a guest. The Vue and Svelte apps share this module.
// If you add `codec` and `schemas` to `options`, the components' views get their types.

import { withActions } from 'tabraft/actions';
import { isGuestLink, openGuest, takeLink } from 'tabraft/guest';
import { z } from 'zod';

async function openBoard() {
  const options = { app: 'shifts', signaling: '/signaling', invitation: takeLink() } as const;
  const room = isGuestLink(options.invitation)
    ? await openGuest(options)
    : await (await import('tabraft')).openCluster(options);
  const actions = withActions(room, {
    version: 1,
    args: { take: [z.string().startsWith('shift/')] },
    actions: {
      async take(tx, key: string) {
        if ((await tx.get(key))?.value !== 'open') throw new Error('This shift is taken.');
        tx.put(key, 'taken');
      },
    },
  });
  return { room, actions };
}

export const opening = openBoard();
