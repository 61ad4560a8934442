/** Loads like the app of docs/tutorial.md: one page for both roles, whose actions check their arguments with Zod. */

import type { Cluster } from 'tabraft';
import { withActions } from 'tabraft/actions';
import { isGuestLink, openGuest, takeLink, type Guest } from 'tabraft/guest';
import { z } from 'zod';
import { openBoard, PREFIX, roomName, type BoardStore } from './board.ts';

const shortText = z.string().min(1).max(200);

openBoard(async (show) => {
  const invitation = isGuestLink(location.hash) ? location.hash : takeLink();
  const options = { app: roomName(), signaling: '/signaling', invitation };
  const start = (room: Cluster | Guest): BoardStore['write'] => {
    const rules = withActions(room, {
      version: 1,
      actions: {
        write(tx, key: string, value: string) {
          tx.put(key, value);
        },
      },
      args: { write: [shortText, shortText] },
    });
    room.live({ prefix: PREFIX }).subscribe(({ entries }) => show(entries));
    return (key, value) => rules.run('write', key, value);
  };
  if (isGuestLink(invitation)) return { write: start(await openGuest({ ...options, cache: true })) };
  const { openCluster } = await import('tabraft');
  const cluster = await openCluster(options);
  return {
    write: start(cluster),
    invite: () => cluster.invite({ read: [PREFIX], actions: ['write'] }),
    memberLink: cluster.invitation,
  };
});
