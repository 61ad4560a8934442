import type { Cluster } from 'tabraft';
import type { BoardStore } from './board.ts';

const VOTERS = 3;

/** The part of a member's store that describes its place in the room. */
export function placeOf(cluster: Cluster): Pick<BoardStore, 'isLeader' | 'isSettled' | 'countGuests'> {
  return {
    countGuests: async () => (await cluster.diagnose()).guests.servedTabs,
    isLeader: () => cluster.status.role === 'leader',
    isSettled: async (devices) => {
      const { links } = await cluster.diagnose();
      const { phase, members } = cluster.status;
      const voters = members.filter(({ kind }) => kind === 'voter');
      const direct = links.filter(({ path }) => path === 'direct');
      // Of two browsers, only one votes.
      const hasVoters = voters.length === (devices < VOTERS ? 1 : VOTERS);
      return phase === 'ready' && hasVoters && direct.length === devices - 1;
    },
  };
}
