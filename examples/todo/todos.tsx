import type { MouseEvent } from 'react';
import { useAskBeforeLeaving } from './ask-before-leaving.ts';
import { useChanges, type Row } from './changes.ts';
import { list } from './data.ts';
import { LostDrafts, useDrafts } from './drafts.tsx';
import { Footer, useFilter } from './footer.tsx';
import { Item } from './item.tsx';
import { NewTodoField } from './new-todo.tsx';
import { Recovery } from './recovery.tsx';
import { Unsaved } from './unsaved.tsx';

export function Todos() {
  const room = list.useCluster();
  const { todos, pending, error, unsaved, add, mark, remove, forget } = useChanges();
  const { drafts, setDraft } = useDrafts();
  const title = list.useField('title');
  const { message } = list.useStatus();
  const filter = useFilter();

  const completed = todos.filter((todo) => todo.completed);
  const left = todos.length - completed.length;
  const isSaving = pending || title.pending || unsaved.length > 0;
  useAskBeforeLeaving(isSaving);

  // A row with a draft stays, even if another person's tick takes it out of the filter.
  const shown = todos.filter((todo) => filter.shows(todo) || drafts.has(todo.id));
  const ids = new Set([...todos, ...unsaved].map(({ id }) => id));
  const lostDrafts = Array.from(drafts).filter(([id]) => !ids.has(id));

  function removeTodo(todo: Row) {
    setDraft(todo.id, null);
    remove(todo);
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
          <NewTodoField onAdd={add} />
        </header>
        <Unsaved changes={unsaved} onDone={forget} />
        <LostDrafts drafts={lostDrafts} onDismiss={(id) => setDraft(id, null)} />
        {todos.length > 0 && (
          <section className="main">
            <input
              id="toggle-all"
              className="toggle-all"
              type="checkbox"
              checked={left === 0}
              onChange={({ target }) => todos.forEach((todo) => mark(todo, target.checked))}
            />
            <label htmlFor="toggle-all">Mark all as complete</label>
            <ul className="todo-list">
              {shown.map((todo) => (
                <Item
                  key={todo.id}
                  todo={todo}
                  onMark={(isCompleted) => mark(todo, isCompleted)}
                  onRemove={() => removeTodo(todo)}
                  onDraft={(text) => setDraft(todo.id, text)}
                />
              ))}
            </ul>
          </section>
        )}
        {todos.length > 0 && (
          <Footer left={left} canClear={completed.length > 0} onClear={() => completed.forEach(removeTodo)} />
        )}
      </section>
      <p role="alert">{(title.error ?? error)?.message}</p>
      <p role="status">{message ?? (isSaving ? 'Saving…' : 'Saved')}</p>
      <Recovery room={room} />
    </>
  );
}

/** The first click of a double click can remove a row, and the second would then hit the next one. */
function ignoreSecondClick(event: MouseEvent) {
  if (event.detail < 2) return;
  event.preventDefault();
  event.stopPropagation();
}
