import { openCluster } from 'tabraft';
import { openBoard, PREFIX, roomName } from './board.ts';
import { placeOf } from './place.ts';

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
    ...placeOf(cluster),
  };
});
