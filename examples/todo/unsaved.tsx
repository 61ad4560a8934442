import { useEffect, useState } from 'react';
import { list, type Todo } from './data.ts';

export interface NewTodo {
  id: string;
  value: Todo;
}

/** New todos whose write has failed. They stay on the page, and are saved once the list accepts writes again. */
export function Unsaved({ todos, onDone }: { todos: NewTodo[]; onDone: (todo: NewTodo) => void }) {
  return (
    <ul className="unsaved" aria-label="Unsaved todos">
      {todos.map((todo) => (
        <UnsavedItem key={todo.id} todo={todo} onDone={() => onDone(todo)} />
      ))}
    </ul>
  );
}

function UnsavedItem({ todo, onDone }: { todo: NewTodo; onDone: () => void }) {
  const room = list.useCluster();
  const { hasQuorum } = list.useStatus();
  const [error, setError] = useState<Error | null>(null);

  function save() {
    const key = `todo/${todo.id}` as const;
    const { value } = todo;
    setError(null);
    // The first write may have happened after all. The condition protects what others have changed since.
    room.transact({ if: [{ key, value: null }], then: [{ put: key, value }] }).then(onDone, setError);
  }

  useEffect(() => {
    if (hasQuorum) save();
  }, [hasQuorum]);

  return (
    <li>
      <bdi>{todo.value.title}</bdi> <small>Not saved yet. Keep this page open.</small>
      {hasQuorum && error && (
        <p role="alert">
          {error.message} <button onClick={save}>Retry</button> <button onClick={onDone}>Discard</button>
        </p>
      )}
    </li>
  );
}
