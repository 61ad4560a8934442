import { StrictMode, useEffect } from 'react';
import { createRoot } from 'react-dom/client';
import { takeLink } from 'tabraft';
import { list } from './data.ts';
import { Lists } from './lists.tsx';
import { Todos } from './todos.tsx';

// A list's link is a password, so it leaves the address before any other code can read it.
const invitation = takeLink();
const query = new URLSearchParams(location.search);

// A pasted link does not load the page anew.
addEventListener('hashchange', () => location.hash.includes('c=') && location.reload());

function App() {
  const { roomId } = list.useCluster();
  const { phase } = list.useStatus();

  useEffect(() => {
    // The id is no secret. With it in the address, each list can be bookmarked.
    const search = `?list=${roomId}`;
    history.replaceState(null, '', search + location.hash);
    // A step back from a pasted link does not load the page anew either.
    onpopstate = () => location.search !== search && location.reload();
  }, [roomId]);

  if (phase === 'closed') return <Notice text="You are signed out." />;
  return (
    <>
      <Todos />
      <Lists />
    </>
  );
}

function Notice({ text }: { text: string }) {
  return (
    <p className="notice" role="alert">
      {text} <a href="?new">Start a new list</a>
    </p>
  );
}

createRoot(document.querySelector('main') ?? document.body).render(
  <StrictMode>
    <list.ClusterProvider
      options={{ invitation, roomId: query.get('list') }}
      create={query.has('new')}
      errorFallback={({ message }) => <Notice text={message} />}
    >
      <App />
    </list.ClusterProvider>
  </StrictMode>,
);
