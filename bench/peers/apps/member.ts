import { openCluster } from 'tabraft';
import { openBoard, PREFIX, roomName } from './board.ts';

const VOTERS = 3;
/** A write must outlast an election. */
const WRITE_TIMEOUT_MS = 30_000;

openBoard(async (show) => {
  const isLocal = new URLSearchParams(location.search).has('local');
  const cluster = await openCluster({
    app: roomName(),
    ...(!isLocal && { signaling: '/signaling', invitation: location.hash }),
  });
  cluster.live({ prefix: PREFIX }).subscribe(({ entries }) => show(entries));
  return {
    write: (key, value) => cluster.put(key, value, { timeoutMs: WRITE_TIMEOUT_MS }),
    invite: () => Promise.resolve(cluster.invitation),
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
});
