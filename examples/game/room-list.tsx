import { useEffect, useState } from 'react';
import { ClusterError, deleteCluster, listClusters, type KnownCluster } from 'tabraft';
import { OPTIONS } from './game.ts';

const DELETE =
  'Delete this room from this browser? You will leave its game, and the room is lost if nobody else has it.';
const ERASE_ANYWAY =
  'Other players cannot continue without this browser’s copy of the room. ' +
  'If you cancel, it stays here, hidden until you open the room’s invitation. Erase it anyway?';

async function deleteRoom(invitation: string) {
  try {
    await deleteCluster({ ...OPTIONS, invitation });
  } catch (error) {
    if (!(error instanceof ClusterError && error.code === 'not-handed-over')) throw error;
    if (confirm(ERASE_ANYWAY)) await deleteCluster({ ...OPTIONS, invitation, force: true });
  }
}

/** The rooms that this browser has founded or joined. */
export function RoomList() {
  const [rooms, setRooms] = useState<KnownCluster[]>([]);
  const [error, setError] = useState<Error | null>(null);

  useEffect(() => {
    void listClusters(OPTIONS).then(setRooms);
  }, []);

  function createRoom() {
    location.hash = 'new';
  }

  async function askAndDelete(invitation: string) {
    if (!confirm(DELETE)) return;
    setError(null);
    await deleteRoom(invitation).catch(setError);
    setRooms(await listClusters(OPTIONS));
  }

  return (
    <>
      <button onClick={createRoom}>New room</button>
      {rooms.map(({ invitation, roomId, openedAt }) => (
        <nav key={roomId}>
          <a href={`#room/${roomId}`}>Room opened {new Date(openedAt).toLocaleString()}</a>
          <button onClick={() => void askAndDelete(invitation)}>Delete</button>
        </nav>
      ))}
      {error && <p role="alert">{error.message}</p>}
    </>
  );
}
