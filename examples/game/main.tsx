import { StrictMode, useEffect, useState, type ChangeEvent } from 'react';
import { createRoot } from 'react-dom/client';
import { ClusterProvider } from './game.ts';
import { RoomList } from './room-list.tsx';
import { Room } from './room.tsx';

/** The fragment of the address says where we are: in the list of rooms, in a `#new` room, or in the room of a link. */
function useFragment(): string {
  const [fragment, setFragment] = useState(location.hash);
  useEffect(() => {
    const update = () => setFragment(location.hash);
    addEventListener('hashchange', update);
    return () => removeEventListener('hashchange', update);
  }, []);
  return fragment;
}

function storedName(): string {
  return localStorage.getItem('name') ?? `Player ${Math.ceil(Math.random() * 99)}`;
}

function showError(error: Error) {
  return (
    <p role="alert">
      {error.message} <a href="#">To the lobby</a>
    </p>
  );
}

/** The new room's link takes the place of `#new`, so that a reload returns to the same room. */
function showLinkInAddress(invitation: string) {
  location.replace(invitation);
}

function App() {
  const fragment = useFragment();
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
      {fragment === '' ? (
        <RoomList />
      ) : (
        <ClusterProvider
          options={{ invitation: fragment }}
          create={fragment === '#new'}
          onCreate={showLinkInAddress}
          fallback="Opening…"
          errorFallback={showError}
        >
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
