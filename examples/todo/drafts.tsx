import { useState } from 'react';

/** The text that the user has typed into each todo, until it is saved. It outlives the row, which another person can delete. */
export function useDrafts() {
  const [drafts, setDrafts] = useState(new Map<string, string>());

  function setDraft(id: string, text: string | null) {
    setDrafts((earlier) => {
      const next = new Map(earlier);
      if (text === null) next.delete(id);
      else next.set(id, text);
      return next;
    });
  }

  return { drafts, setDraft };
}

interface LostDraftsProps {
  drafts: [id: string, text: string][];
  onDismiss: (id: string) => void;
}

/** The drafts whose todo is gone. They stay on the page, so that the user can copy them. */
export function LostDrafts({ drafts, onDismiss }: LostDraftsProps) {
  return (
    <ul className="unsaved" aria-label="Lost edits">
      {drafts.map(([id, text]) => (
        <li key={id}>
          <bdi>{text}</bdi>
          <small role="alert">Your edit was not saved, because somebody has deleted this todo.</small>{' '}
          <button onClick={() => onDismiss(id)}>Dismiss</button>
        </li>
      ))}
    </ul>
  );
}
