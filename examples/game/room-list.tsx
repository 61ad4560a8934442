import { useEffect, useState } from 'react';
import { deleteCluster, listClusters, type KnownCluster } from 'tabraft';
import { OPTIONS } from './game.ts';

/** The rooms that this browser has founded or joined. */
export function RoomList() {
  const [rooms, setRooms] = useState<KnownCluster[]>([]);

  useEffect(() => {
    void listClusters(OPTIONS).then(setRooms);
  }, []);

  function createRoom() {
    location.hash = 'new';
  }

  async function deleteRoom(invitation: string) {
    try {
      await deleteCluster({ ...OPTIONS, invitation });
    } catch {
      if (confirm('Other players may still need this room’s copy. Erase it anyway?'))
        await deleteCluster({ ...OPTIONS, invitation, force: true });
    }
    setRooms(await listClusters(OPTIONS));
  }

  return (
    <>
      <button onClick={createRoom}>New room</button>
      {rooms.map(({ invitation, roomId, openedAt }) => (
        <nav key={roomId}>
          <a href={`#room/${roomId}`}>Room opened {new Date(openedAt).toLocaleString()}</a>
          <button onClick={() => void deleteRoom(invitation)}>Delete</button>
        </nav>
      ))}
    </>
  );
}
