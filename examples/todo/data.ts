import { createHooks } from 'tabraft/react';
import { z } from 'zod';

const todo = z.object({ title: z.string(), completed: z.boolean(), note: z.string().trim().optional() });
export type Todo = z.infer<typeof todo>;

export const app = 'todos';
export const list = createHooks({
  options: { app, signaling: '/signaling', codec: 'json', schemas: { title: z.string(), 'todo/': todo } },
});

/** Each list is a room, and each todo is a key. A write shows at once, and is withdrawn if it fails. */
export function useTodos() {
  const room = list.useCluster();
  const { entries, pending, error } = list.usePredictedEntries('todo/');
  return {
    todos: entries.map(({ key, value }) => ({ id: key.slice('todo/'.length), ...value })),
    pending,
    error,
    add: (id: string, value: Todo) => room.put(`todo/${id}`, value),
    change: (id: string, changes: Partial<Todo>) =>
      room.update(`todo/${id}`, (stored) => (stored ? { ...stored, ...changes } : null)),
    remove: (id: string) => room.delete(`todo/${id}`),
  };
}
