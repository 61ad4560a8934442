import type { KeyboardEvent } from 'react';

export function NewTodoField({ onAdd }: { onAdd: (title: string) => void }) {
  function addOnEnter({ key, currentTarget, nativeEvent }: KeyboardEvent<HTMLInputElement>) {
    const text = currentTarget.value.trim();
    if (key !== 'Enter' || nativeEvent.isComposing || text === '') return;
    currentTarget.value = '';
    onAdd(text);
  }

  return (
    <input
      className="new-todo"
      aria-label="New todo"
      placeholder="What needs to be done?"
      autoFocus
      onKeyDown={addOnEnter}
    />
  );
}
