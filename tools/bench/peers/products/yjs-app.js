import { IndexeddbPersistence } from 'y-indexeddb';
import { WebrtcProvider } from 'y-webrtc';
import { Doc } from 'yjs';
import { openBoard, roomName, socketUrl } from '../apps/board.ts';

openBoard(async (show) => {
  const doc = new Doc();
  const notes = doc.getMap('notes');
  notes.observe(() => show(Array.from(notes, ([key, value]) => ({ key, value }))));
  new IndexeddbPersistence(roomName(), doc);
  const provider = new WebrtcProvider(roomName(), doc, {
    // The defaults of these two options are public servers.
    signaling: [socketUrl()],
    peerOpts: { config: { iceServers: [] } },
    // This encrypts the signaling, as tabraft does.
    password: 'benchmark',
  });
  return {
    write: async (key, value) => notes.set(key, value),
    isSettled: async () => {
      const connections = [...(provider.room?.webrtcConns.values() ?? [])];
      return connections.filter(({ connected }) => connected).length >= 2;
    },
  };
});
