import { isReady } from '../days/judge.ts';
import type { DayPerson, DayRoom } from '../days/room.ts';
import { describePage, type Site } from './site.ts';

export const SERVER_OUTAGE_EVENTS = ['reloaded without the server', 'server fell silent'] as const;

/** How long the server stays down after the last reload. The longer ones outlast the advice to wait. */
const OUTAGES_MS = [2000, 9000, 14_000, 20_000, 31_000];
/** Every page retries its socket within this time. */
const RECONNECT_MS = 6000;
/** A page gives up on a socket that hangs within this time. */
const HANG_MS = 25_000;

/**
 * Takes the signaling server down while some users reload, and starts it again. A reloaded page cannot find the other
 * browsers, and its last word to them was a goodbye. No tab may be advised to start anew in a room that had a majority
 * and whose browsers are all still open, neither during the outage nor while the pages reconnect.
 */
export async function strikeServer(room: DayRoom, site: Site): Promise<void> {
  const { links } = room.network;
  const working = peopleOfWorkingRooms(room);
  const isIntact = (invitation: string): boolean =>
    working
      .get(invitation)
      ?.every(({ visits }) => visits.some((visit) => visit.cluster.invitation === invitation)) === true;
  const watch = async (forMs: number): Promise<void> => {
    const misled = () =>
      room.visits.find(
        ({ cluster }) => cluster.status.advice === 'start-anew' && isIntact(cluster.invitation),
      );
    await room.until(() => misled() !== undefined, forMs);
    const visit = misled();
    room.referee.check(visit === undefined, 'needlessFork', visit ? describePage(visit) : '');
  };

  const kind = room.pick(['shutdown', 'crash', 'silence', 'silence']);
  if (kind === 'shutdown') links.server.shutDown();
  if (kind === 'silence') {
    room.referee.note('server fell silent');
    links.silenceServer();
  }
  links.paths.isServerDown = true;
  for (const page of site.pages.filter(() => room.chance(0.5))) {
    await watch(room.pick([0, 500, 3000]));
    room.referee.note('reloaded without the server', page.name);
    await site.reload(page);
  }
  await watch(room.pick(OUTAGES_MS));
  links.startServer();
  for (const person of room.present) site.goOnline(person);
  await watch((kind === 'silence' ? HANG_MS : 0) + RECONNECT_MS + 2 * room.timeoutMs);
}

/** For each cluster in which all open tabs are ready, the people who have it open. */
function peopleOfWorkingRooms({ visits }: DayRoom): Map<string, DayPerson[]> {
  const working = new Map<string, DayPerson[]>();
  for (const invitation of new Set(visits.map(({ cluster }) => cluster.invitation))) {
    const tabs = visits.filter(({ cluster }) => cluster.invitation === invitation);
    if (tabs.every(isReady))
      working.set(
        invitation,
        tabs.map(({ person }) => person),
      );
  }
  return working;
}
