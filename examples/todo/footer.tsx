import { useSyncExternalStore } from 'react';
import type { Todo } from './data.ts';

const FILTERS = [
  { name: 'All', route: '#/', shows: () => true },
  { name: 'Active', route: '#/active', shows: (todo: Todo) => !todo.completed },
  { name: 'Completed', route: '#/completed', shows: (todo: Todo) => todo.completed },
] as const;

function onRoute(listener: () => void) {
  addEventListener('hashchange', listener);
  return () => removeEventListener('hashchange', listener);
}

/** The filter that the address names. */
export function useFilter() {
  const route = useSyncExternalStore(onRoute, () => location.hash);
  return FILTERS.find((each) => each.route === route) ?? FILTERS[0];
}

interface FooterProps {
  left: number;
  canClear: boolean;
  onClear: () => void;
}

export function Footer({ left, canClear, onClear }: FooterProps) {
  const filter = useFilter();
  return (
    <footer className="footer">
      <span className="todo-count" data-testid="todo-count">
        <strong>{left}</strong> {left === 1 ? 'item' : 'items'} left
      </span>
      <ul className="filters">
        {FILTERS.map((each) => (
          <li key={each.name}>
            <a
              href={each.route}
              className={each === filter ? 'selected' : undefined}
              aria-current={each === filter}
            >
              {each.name}
            </a>
          </li>
        ))}
      </ul>
      {canClear && (
        <button className="clear-completed" onClick={onClear}>
          Clear completed
        </button>
      )}
    </footer>
  );
}
