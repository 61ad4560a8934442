import { useEffect, useState } from 'react';
import { applyChange, type Change } from './changes.ts';
import { list } from './data.ts';

const LABELS = { add: 'Added', complete: 'Completed', reopen: 'Reopened', delete: 'Deleted' };

/** The changes whose write has failed. They stay on the page, and are saved once the list accepts writes again. */
export function Unsaved({ changes, onDone }: { changes: Change[]; onDone: (change: Change) => void }) {
  return (
    <ul className="unsaved" aria-label="Unsaved todos">
      {changes.map((change) => (
        <UnsavedItem key={change.id} change={change} onDone={() => onDone(change)} />
      ))}
    </ul>
  );
}

function UnsavedItem({ change, onDone }: { change: Change; onDone: () => void }) {
  const room = list.useCluster();
  const { hasQuorum } = list.useStatus();
  const [error, setError] = useState<Error | null>(null);

  function save() {
    const added = change.isNew ? { title: change.title, completed: false } : undefined;
    setError(null);
    // The first write may have happened after all. Starting from the stored todo keeps what others have changed since.
    room.update(`todo/${change.id}`, (stored) => applyChange(stored ?? added, change)).then(onDone, setError);
  }

  useEffect(() => {
    if (hasQuorum) save();
  }, [hasQuorum, change]);

  return (
    <li>
      <bdi>{change.title}</bdi> <small>{LABELS[change.kind]}. Not saved yet. Keep this page open.</small>
      {hasQuorum && error && (
        <p role="alert">
          {error.message} <button onClick={save}>Retry</button> <button onClick={onDone}>Discard</button>
        </p>
      )}
    </li>
  );
}
