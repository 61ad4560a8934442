import { openGuest } from 'tabraft/guest';
import { openBoard, PREFIX, roomName } from './board.ts';
import { writerOf } from './rules.ts';

openBoard(async (show) => {
  const guest = await openGuest({
    app: roomName(),
    signaling: '/signaling',
    invitation: location.hash,
    ...(new URLSearchParams(location.search).has('cache') && { cache: true }),
  });
  guest.live({ prefix: PREFIX }).subscribe(({ entries }) => show(entries));
  return { write: writerOf(guest) };
});
