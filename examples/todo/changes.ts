import { useState } from 'react';
import { useTodos, type Todo } from './data.ts';

export type Row = Todo & { id: string };

/** What this page's user last did to a todo. */
export interface Change {
  id: string;
  title: string;
  kind: 'add' | 'complete' | 'reopen' | 'delete';
  /** True once a write to this todo has failed, until the change is saved or discarded. */
  isUnsaved?: boolean;
  /** True if the write that adds the todo has failed, so that the list may not have it. */
  isNew?: boolean;
}

/** Returns the todo after a change, or null if it does not exist then. */
export function applyChange<T extends Todo>(todo: T | undefined, { kind }: Change): T | null {
  if (todo === undefined || kind === 'delete') return null;
  return kind === 'add' ? todo : { ...todo, completed: kind === 'complete' };
}

/**
 * Like `useTodos`, but a change whose write fails waits in `unsaved`. Writes can fail in any order, so each todo keeps
 * only its last change.
 */
export function useChanges() {
  const data = useTodos();
  const [changes, setChanges] = useState<Record<string, Change>>({});

  function track(change: Change, write: Promise<unknown>) {
    const { id, kind } = change;
    const note = (news: Partial<Change>) =>
      setChanges((all) => ({ ...all, [id]: { ...change, ...all[id], ...news } }));
    note(change);
    write.catch(() => note(kind === 'add' ? { isUnsaved: true, isNew: true } : { isUnsaved: true }));
  }

  function add(title: string) {
    const id = `${Date.now()}-${crypto.randomUUID()}`;
    track({ id, title, kind: 'add' }, data.add(id, { title, completed: false }));
  }

  function mark({ id, title }: Row, completed: boolean) {
    track({ id, title, kind: completed ? 'complete' : 'reopen' }, data.change(id, { completed }));
  }

  function remove({ id, title }: Row) {
    track({ id, title, kind: 'delete' }, data.remove(id));
  }

  /** Ends the wait of a change, unless the user has made another one since. */
  function forget(change: Change) {
    const { id, title, kind } = change;
    setChanges((all) => (all[id] === change ? { ...all, [id]: { id, title, kind } } : all));
  }

  /** A failed write is no longer predicted, so this shows its change instead. */
  function withUnsaved(todo: Row): Row | null {
    const change = changes[todo.id];
    return change?.isUnsaved ? applyChange(todo, change) : todo;
  }

  const todos = data.todos.map(withUnsaved).filter((todo) => todo !== null);
  const unsaved = Object.values(changes).filter(({ isUnsaved }) => isUnsaved);
  return { todos, pending: data.pending, error: data.error, unsaved, add, mark, remove, forget };
}
