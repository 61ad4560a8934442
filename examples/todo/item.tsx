import { useState, type FocusEvent, type KeyboardEvent } from 'react';
import { useAskBeforeLeaving } from './ask-before-leaving.ts';
import { list, type Todo } from './data.ts';

interface ItemProps {
  todo: Todo & { id: string };
  onChange: (changes: Partial<Todo>) => void;
  onRemove: () => void;
}

export function Item({ todo, onChange, onRemove }: ItemProps) {
  const [isEditing, setEditing] = useState(false);
  const title = list.useField(`todo/${todo.id}`, { path: 'title' });
  const note = list.useField(`todo/${todo.id}`, { path: 'note' });
  const shownTitle = title.loaded ? title.value : todo.title;
  const classes = [todo.completed && 'completed', isEditing && 'editing'].filter(Boolean).join(' ');
  const error = title.error ?? note.error;
  useAskBeforeLeaving(title.pending || note.pending);

  function save({ target }: FocusEvent<HTMLInputElement>) {
    const text = target.value.trim();
    setEditing(false);
    if (text === '') onRemove();
    else if (text !== shownTitle) title.onChange(text);
  }

  function endOnKey({ key, currentTarget, nativeEvent }: KeyboardEvent<HTMLInputElement>) {
    if (nativeEvent.isComposing) return;
    if (key === 'Escape') currentTarget.value = shownTitle;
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
          onChange={({ target }) => onChange({ completed: target.checked })}
        />
        <label
          data-testid="todo-title"
          tabIndex={0}
          onDoubleClick={() => setEditing(true)}
          onKeyUp={({ key }) => key === 'F2' && setEditing(true)}
        >
          {shownTitle}
        </label>
        <button className="destroy" aria-label="Delete" onClick={onRemove} />
      </div>
      {isEditing && (
        <input
          className="edit"
          aria-label="Edit"
          defaultValue={shownTitle}
          autoFocus
          onBlur={save}
          onKeyDown={endOnKey}
        />
      )}
      <input
        className="note"
        aria-label="Note"
        placeholder="Add a note"
        value={note.value}
        onChange={note.onChange}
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
