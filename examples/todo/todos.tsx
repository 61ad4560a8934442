import { useState, type KeyboardEvent } from 'react';
import { useAskBeforeLeaving } from './ask-before-leaving.ts';
import { list, useTodos } from './data.ts';
import { Footer, useFilter } from './footer.tsx';
import { Item } from './item.tsx';

export function Todos() {
  const { todos, pending, add, change, remove } = useTodos();
  const title = list.useField('title');
  const { message } = list.useStatus();
  const [error, setError] = useState<Error | null>(null);
  const filter = useFilter();

  const completed = todos.filter((todo) => todo.completed);
  const left = todos.length - completed.length;
  const isSaving = pending || title.pending;
  useAskBeforeLeaving(isSaving);

  function attempt(...writes: Promise<unknown>[]) {
    setError(null);
    Promise.all(writes).catch(setError);
  }

  function addOnEnter({ key, currentTarget, nativeEvent }: KeyboardEvent<HTMLInputElement>) {
    const text = currentTarget.value.trim();
    if (key !== 'Enter' || nativeEvent.isComposing || text === '') return;
    const added = add(text);
    attempt(added);
    currentTarget.value = '';
    // If the write fails, give the text back, in front of anything that the user has typed since.
    added.catch(() => (currentTarget.value = `${text} ${currentTarget.value}`.trim()));
  }

  return (
    <>
      <section className="todoapp">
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
          <input
            className="new-todo"
            aria-label="New todo"
            placeholder="What needs to be done?"
            autoFocus
            onKeyDown={addOnEnter}
          />
        </header>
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
      <p role="alert">{(error ?? title.error)?.message}</p>
      <p role="status">{message ?? (isSaving ? 'Saving…' : 'Saved')}</p>
    </>
  );
}
