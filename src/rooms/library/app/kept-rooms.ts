import { sleep, type Clock } from '../../../shared/base/clock.ts';
import type { ClusterKeys } from '../../../tab/net/secret.ts';
import type { RoomPlatform } from '../common/room-platform.ts';
import { RoomVisit, type VisitDeps } from '../successors/room-visit.ts';
import type { RoomDeletion } from './room-deletion.ts';

/** How many rooms a page watches. Each needs a connection to the signaling server. */
const MAX_WATCHED = 4;
/** The pause between two handovers doubles, because a member that is present may be unable to take over. */
const PAUSE_MS = { first: 2000, longest: 600_000 };

/** The rooms that each page watches. A page is identified by its clock, because simulated pages share this module. */
const WATCHED = new WeakMap<Clock, Set<string>>();

/**
 * Continues the handover of a room that a deletion had to keep, for as long as the page lives. It waits in the signaling
 * room for another browser, and starts no worker until then, because the other members may never return.
 */
export async function watchKeptRoom(
  deps: VisitDeps & { readonly platform: RoomPlatform },
  deletion: RoomDeletion,
  room: ClusterKeys,
): Promise<void> {
  const { clock } = deps.platform;
  const watched = WATCHED.get(clock) ?? new Set();
  if (deps.network.signalingUrl === null || watched.has(room.clusterId) || watched.size >= MAX_WATCHED)
    return;
  WATCHED.set(clock, watched.add(room.clusterId));
  try {
    let pauseMs = PAUSE_MS.first;
    while ((await deletion.states.of(room)) !== null) {
      // A tab that is handing over would take each visit for a member that is connecting, and wait for it.
      const isBusy = await deletion.eraser.isOpen(room.clusterId);
      const member = isBusy ? null : await nextMember(deps, room);
      if (member !== null && !(await deps.platform.listReplicas(room.clusterId)).includes(member)) {
        if (
          await deletion.retry(room).then(
            () => true,
            () => false,
          )
        )
          return;
        pauseMs = Math.min(2 * pauseMs, PAUSE_MS.longest);
      }
      await sleep(clock, pauseMs);
    }
  } finally {
    watched.delete(room.clusterId);
  }
}

/** Resolves with the first member that announces itself in the room, or with null if a tab deletes the room again. */
function nextMember(
  deps: VisitDeps & { readonly platform: RoomPlatform },
  room: ClusterKeys,
): Promise<string | null> {
  return new Promise((resolve) => {
    const end = (member: string | null): void => {
      stopListening();
      visit.close();
      resolve(member);
    };
    const stopListening = deps.platform.onDeletion((id) => id === room.clusterId && end(null));
    const visit = new RoomVisit(deps, room.secret, {
      onMessage: (_page, message) => message.type === 'presence' && end(message.member),
    });
  });
}
