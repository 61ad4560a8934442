import { useEffect, useState, type MouseEvent } from 'react';
import { useAskBeforeLeaving } from './ask-before-leaving.ts';
import { list, useTodos } from './data.ts';
import { Footer, useFilter } from './footer.tsx';
import { Item } from './item.tsx';
import { NewTodoField } from './new-todo.tsx';
import { Recovery } from './recovery.tsx';
import { Unsaved, type NewTodo } from './unsaved.tsx';

export function Todos() {
  const room = list.useCluster();
  const { todos, pending, error: readError, add, change, remove } = useTodos();
  const title = list.useField('title');
  const { message } = list.useStatus();
  const { error, attempt } = useAttempt();
  const [unsaved, setUnsaved] = useState<NewTodo[]>([]);
  const filter = useFilter();

  const completed = todos.filter((todo) => todo.completed);
  const left = todos.length - completed.length;
  const isSaving = pending || title.pending || unsaved.length > 0;
  useAskBeforeLeaving(isSaving);

  function addTodo(text: string) {
    const id = `${Date.now()}-${crypto.randomUUID()}`;
    const value = { title: text, completed: false };
    attempt(add(id, value).catch(() => setUnsaved((others) => [...others, { id, value }])));
  }

  return (
    <>
      <section className="todoapp" onClickCapture={ignoreSecondClick}>
        <header className="header">
          <h1>todos</h1>
          <input
            className="list-title"
            aria-label="List title"
            placeholder="Untitled list"
            value={title.value}
            onChange={title.onChange}
            disabled={!title.loaded}
          />
          <NewTodoField onAdd={addTodo} />
        </header>
        <Unsaved
          todos={unsaved}
          onDone={(done) => setUnsaved((all) => all.filter((todo) => todo !== done))}
        />
        {todos.length > 0 && (
          <section className="main">
            <input
              id="toggle-all"
              className="toggle-all"
              type="checkbox"
              checked={left === 0}
              onChange={({ target }) =>
                attempt(...todos.map(({ id }) => change(id, { completed: target.checked })))
              }
            />
            <label htmlFor="toggle-all">Mark all as complete</label>
            <ul className="todo-list">
              {todos.filter(filter.shows).map((todo) => (
                <Item
                  key={todo.id}
                  todo={todo}
                  onChange={(changes) => attempt(change(todo.id, changes))}
                  onRemove={() => attempt(remove(todo.id))}
                />
              ))}
            </ul>
          </section>
        )}
        {todos.length > 0 && (
          <Footer
            left={left}
            canClear={completed.length > 0}
            onClear={() => attempt(...completed.map(({ id }) => remove(id)))}
          />
        )}
      </section>
      <p role="alert">{(error ?? title.error ?? readError)?.message}</p>
      <p role="status">{message ?? (isSaving ? 'Saving…' : 'Saved')}</p>
      <Recovery room={room} />
    </>
  );
}

/** `error` says why the last writes have failed, or is null. */
function useAttempt() {
  const { hasQuorum } = list.useStatus();
  const [error, setError] = useState<Error | null>(null);

  // The errors of an outage end with it.
  useEffect(() => {
    if (hasQuorum) setError(null);
  }, [hasQuorum]);

  function attempt(...writes: Promise<unknown>[]) {
    setError(null);
    Promise.all(writes).catch(setError);
  }

  return { error, attempt };
}

/** The first click of a double click can remove a row, and the second would then hit the next one. */
function ignoreSecondClick(event: MouseEvent) {
  if (event.detail < 2) return;
  event.preventDefault();
  event.stopPropagation();
}
