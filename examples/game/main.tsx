import { StrictMode, useEffect, useState } from 'react';
import { createRoot } from 'react-dom/client';
import { deleteCluster, listClusters, type KnownCluster } from 'tabraft';
import { ClusterProvider, OPTIONS } from './game.ts';
import { Room } from './room.tsx';

function Lobby() {
  const [rooms, setRooms] = useState<KnownCluster[]>([]);
  const list = () => listClusters(OPTIONS).then(setRooms);
  useEffect(() => void list(), []);
  return (
    <>
      <button onClick={() => (location.hash = 'new')}>New room</button>
      {rooms.map(({ invitation, openedAt }) => (
        <nav key={invitation}>
          <a href={invitation}>Room of {new Date(openedAt).toLocaleString()}</a>
          <button onClick={() => void deleteCluster({ ...OPTIONS, invitation }).then(list)}>Delete</button>
        </nav>
      ))}
    </>
  );
}

function App() {
  const [invitation, setInvitation] = useState(location.hash);
  const [name, setName] = useState(localStorage.getItem('name') ?? `Guest ${Math.ceil(Math.random() * 99)}`);
  useEffect(() => localStorage.setItem('name', name), [name]);
  useEffect(() => void (window.onhashchange = () => setInvitation(location.hash)), []);
  const failed = (error: Error) => (
    <p role="alert">
      {error.message} <a href="#">To the lobby</a>
    </p>
  );
  return (
    <>
      <label>
        Your name <input value={name} maxLength={20} onChange={({ target }) => setName(target.value)} />
      </label>
      {invitation === '' ? (
        <Lobby />
      ) : (
        <ClusterProvider
          options={{ invitation }}
          create={invitation === '#new'}
          onCreate={(created) => location.replace(created)}
          fallback="Opening…"
          errorFallback={failed}
        >
          <Room name={name || 'Guest'} />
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
