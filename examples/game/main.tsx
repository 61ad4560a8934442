import { StrictMode, useEffect, useState, type ChangeEvent } from 'react';
import { createRoot } from 'react-dom/client';
import { takeLink } from 'tabraft';
import { ClusterProvider, useCluster } from './game.ts';
import { RoomList } from './room-list.tsx';
import { Room } from './room.tsx';

/** A member's link is a password, so `takeLink` removes it from the address. The fragment is then `#lobby`, `#new` or `#room/ID`. */
function readAddress() {
  const link = takeLink();
  return { link, fragment: location.hash };
}

function useAddress() {
  const [address, setAddress] = useState(readAddress);
  useEffect(() => {
    const update = () => setAddress(readAddress());
    addEventListener('hashchange', update);
    return () => removeEventListener('hashchange', update);
  }, []);
  return address;
}

function storedName(): string {
  return localStorage.getItem('name') ?? `Player ${Math.ceil(Math.random() * 99)}`;
}

function showError(error: Error) {
  return (
    <p role="alert">
      {error.message} <a href="#lobby">Back to lobby</a>
    </p>
  );
}

/** The room's id is no secret. With it in the address, a reload or a bookmark returns to this room. */
function RoomAddress() {
  const { roomId } = useCluster();
  useEffect(() => location.replace(`#room/${roomId}`), [roomId]);
  return null;
}

function App() {
  const { link, fragment } = useAddress();
  const roomId = /^#room\/(.+)/.exec(fragment)?.[1];
  const isInLobby = fragment === '#lobby' || (fragment === '' && link === '');
  const [name, setName] = useState(storedName);

  useEffect(() => {
    localStorage.setItem('name', name);
  }, [name]);

  function changeName(event: ChangeEvent<HTMLInputElement>) {
    setName(event.target.value);
  }

  return (
    <>
      <label>
        Your name <input value={name} maxLength={20} onChange={changeName} />
      </label>
      {isInLobby ? (
        <RoomList />
      ) : (
        <ClusterProvider
          options={{ invitation: link, roomId }}
          create={fragment === '#new'}
          fallback="Opening…"
          errorFallback={showError}
        >
          <RoomAddress />
          <Room name={name || 'Player'} />
        </ClusterProvider>
      )}
    </>
  );
}

createRoot(document.querySelector('main') ?? document.body).render(
  <StrictMode>
    <App />
  </StrictMode>,
);
