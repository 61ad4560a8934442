import { openCluster } from 'tabraft';
import { openBoard, PREFIX, roomName } from './board.ts';
import { placeOf } from './place.ts';
import { writerOf } from './rules.ts';

openBoard(async (show) => {
  const cluster = await openCluster({ app: roomName(), signaling: '/signaling', invitation: location.hash });
  cluster.live({ prefix: PREFIX }).subscribe(({ entries }) => show(entries));
  return {
    write: writerOf(cluster),
    invite: () => cluster.invite({ read: [PREFIX], actions: ['write'] }),
    memberLink: cluster.invitation,
    ...placeOf(cluster),
  };
});
