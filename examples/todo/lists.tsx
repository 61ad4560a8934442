import { useEffect, useState } from 'react';
import { ClusterError, deleteAllClusters, listClusters, type KnownCluster } from 'tabraft';
import { app, list } from './data.ts';

const ERASE_ANYWAY =
  'Other people still need this browser’s copy of a list, and may lose changes without it. ' +
  'If you cancel, it stays here, hidden until someone opens the list’s link. Erase it anyway?';

/** The lists of this browser, the link of the open one, and the sign-out. */
export function Lists() {
  const room = list.useCluster();
  const { value: title = '', loaded } = list.useKey('title');
  const [others, setOthers] = useState<KnownCluster[]>([]);

  useEffect(() => {
    void listClusters({ app }).then((all) => setOthers(all.filter(({ roomId }) => roomId !== room.roomId)));
  }, [room]);

  // Only an open list can be read. So the browser notes each title for the menu of the others.
  useEffect(() => {
    if (loaded) localStorage.setItem(titleKey(room.roomId), title || 'Untitled list');
  }, [room, loaded, title]);

  async function signOut() {
    if (!confirm('Delete all lists from this browser? Lists that are not on another device will be lost.'))
      return;
    // Do not wait before the call, so that it takes effect even if the user closes the tab at once.
    for (const key of Object.keys(localStorage))
      if (key.startsWith(titleKey(''))) localStorage.removeItem(key);
    try {
      await deleteAllClusters({ app });
    } catch (error) {
      if (!(error instanceof ClusterError && error.code === 'not-handed-over')) throw error;
      if (confirm(ERASE_ANYWAY)) await deleteAllClusters({ app, force: true });
    }
  }

  return (
    <footer className="info">
      <p>Double-click to edit a todo, or press F2.</p>
      <details className="share">
        <summary>Share this list</summary>
        <input
          aria-label="List link"
          readOnly
          value={location.origin + location.pathname + room.invitation}
          onFocus={({ target }) => target.select()}
        />
        Anyone with this link has permanent access to read and edit the list.
      </details>
      <nav aria-label="Lists">
        {others.map(({ roomId }) => (
          <a key={roomId} href={`?list=${roomId}`}>
            {localStorage.getItem(titleKey(roomId)) ?? 'Untitled list'}
          </a>
        ))}
        <a href="?new">New list</a>
        <button onClick={() => void signOut().catch(showFailure)}>Sign out</button>
      </nav>
    </footer>
  );
}

/** The list has left the page by now, so the message needs a dialog. */
function showFailure({ message }: Error) {
  alert(`Some data may still be in this browser. ${message}`);
}

function titleKey(roomId: string): string {
  return `title/${roomId}`;
}
