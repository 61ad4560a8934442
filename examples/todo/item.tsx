import { useEffect, useState, type ChangeEvent, type FocusEvent, type KeyboardEvent } from 'react';
import { useAskBeforeLeaving } from './ask-before-leaving.ts';
import { list, type Todo } from './data.ts';

interface ItemProps {
  todo: Todo & { id: string };
  onMark: (completed: boolean) => void;
  onRemove: () => void;
  /** Receives what the user types, and null once no text is unsaved. */
  onDraft: (text: string | null) => void;
}

export function Item({ todo, onMark, onRemove, onDraft }: ItemProps) {
  // The title with which the editor opened. Null: the editor is closed.
  const [original, setOriginal] = useState<string | null>(null);
  const isEditing = original !== null;
  const title = list.useField(`todo/${todo.id}`, { path: 'title' });
  const note = list.useField(`todo/${todo.id}`, { path: 'note' });
  const shownTitle = title.loaded ? title.value : todo.title;
  const classes = [todo.completed && 'completed', isEditing && 'editing'].filter(Boolean).join(' ');
  const error = title.error ?? note.error;
  const isSaving = title.pending || note.pending;
  useAskBeforeLeaving(isSaving);

  const hasDraft = isEditing || isSaving || error !== null;
  useEffect(() => {
    if (!hasDraft) onDraft(null);
  }, [hasDraft]);

  function changeNote(event: ChangeEvent<HTMLInputElement>) {
    note.onChange(event);
    onDraft(event.target.value);
  }

  function save({ target }: FocusEvent<HTMLInputElement>) {
    const text = target.value.trim();
    setOriginal(null);
    // Somebody else may have renamed the todo meanwhile, so an unchanged text must not be saved.
    if (text === original) return;
    if (text === '') onRemove();
    else title.onChange(text);
  }

  function endOnKey({ key, currentTarget, nativeEvent }: KeyboardEvent<HTMLInputElement>) {
    if (nativeEvent.isComposing) return;
    if (key === 'Escape') currentTarget.value = original ?? '';
    if (key === 'Escape' || key === 'Enter') currentTarget.blur();
  }

  return (
    <li className={classes} data-testid="todo-item">
      <div className="view">
        <input
          className="toggle"
          type="checkbox"
          aria-label="Toggle Todo"
          checked={todo.completed}
          onChange={({ target }) => onMark(target.checked)}
        />
        <label
          data-testid="todo-title"
          tabIndex={0}
          onDoubleClick={() => setOriginal(shownTitle)}
          onKeyUp={({ key }) => key === 'F2' && setOriginal(shownTitle)}
        >
          {shownTitle}
        </label>
        <button className="destroy" aria-label="Delete" onClick={onRemove} />
      </div>
      {isEditing && (
        <input
          className="edit"
          aria-label="Edit"
          defaultValue={original}
          autoFocus
          onChange={({ target }) => onDraft(target.value)}
          onBlur={save}
          onKeyDown={endOnKey}
        />
      )}
      <input
        className="note"
        aria-label="Note"
        placeholder="Add a note"
        value={note.value}
        onChange={changeNote}
        disabled={!note.loaded}
      />
      {error && (
        <p className="note" role="alert">
          {error.message}
        </p>
      )}
    </li>
  );
}
