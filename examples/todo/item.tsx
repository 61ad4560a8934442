import { useState, type FocusEvent, type KeyboardEvent } from 'react';
import { list, type Todo } from './data.ts';

interface ItemProps {
  todo: Todo & { id: string };
  onChange: (changes: Partial<Todo>) => void;
  onRemove: () => void;
}

export function Item({ todo, onChange, onRemove }: ItemProps) {
  const [isEditing, setEditing] = useState(false);
  const note = list.useField(`todo/${todo.id}`, { path: 'note' });
  const classes = [todo.completed && 'completed', isEditing && 'editing'].filter(Boolean).join(' ');

  function save({ target }: FocusEvent<HTMLInputElement>) {
    const title = target.value.trim();
    setEditing(false);
    if (title === '') onRemove();
    else if (title !== todo.title) onChange({ title });
  }

  function endOnKey({ key, currentTarget, nativeEvent }: KeyboardEvent<HTMLInputElement>) {
    if (nativeEvent.isComposing) return;
    if (key === 'Escape') currentTarget.value = todo.title;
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
          {todo.title}
        </label>
        <button className="destroy" aria-label="Delete" onClick={onRemove} />
      </div>
      {isEditing && (
        <input
          className="edit"
          aria-label="Edit"
          defaultValue={todo.title}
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
      {note.error && (
        <p className="note" role="alert">
          {note.error.message}
        </p>
      )}
    </li>
  );
}
