import { createElement, memo, type ReactNode } from 'react';
import { createRoot } from 'react-dom/client';
import { ClusterProvider, useEntries, useKey } from '../../../src/rooms/library/bindings/react.ts';
import type { Cluster } from '../../../src/rooms/library/index.ts';
import { forKeys, keysOf, type Job } from './job.ts';
import { fill, type Subject } from './room-jobs.ts';

const EDITS = 20;

const Row = memo(({ value }: { value: string }): ReactNode => createElement('li', null, value));

function List({ prefix }: { prefix: string }): ReactNode {
  return useEntries<string>(prefix).entries.map(({ key, value }) => createElement(Row, { key, value }));
}

function Cell({ name }: { name: string }): ReactNode {
  const { value } = useKey<string>(name);
  return value === undefined ? null : createElement(Row, { value });
}

/** Renders the children and does `work`. Resolves when the page has this many rows. */
async function show(
  cluster: Cluster,
  children: ReactNode,
  rows: number,
  work: () => Promise<unknown>,
): Promise<void> {
  const list = document.body.appendChild(document.createElement('ul'));
  const shown = new Promise<void>((resolve) => {
    new MutationObserver(() => {
      if (list.children.length === rows) resolve();
    }).observe(list, { childList: true });
  });
  const root = createRoot(list);
  root.render(createElement(ClusterProvider, { cluster, children }));
  await work();
  await shown;
  root.unmount();
  list.remove();
}

export const REACT_JOBS: readonly Job<Subject<Cluster>>[] = [
  {
    name: `a list of N rows, and ${EDITS} additions`,
    neighbor: 'N components with a key each, and a write to each',
    size: 190,
    async prepare(subject, size, prefix) {
      await fill(subject, size, prefix);
      const add = async (): Promise<void> => {
        for (const key of keysOf(`${prefix}new-`, EDITS)) await subject.room.put(key, 'new');
      };
      return () => show(subject.room, createElement(List, { prefix }), size + EDITS, add);
    },
  },
  {
    name: 'N components with a key each, and a write to each',
    neighbor: 'member: N views, and a write to each',
    size: 190,
    prepare({ room }, size, prefix) {
      const cells = keysOf(prefix, size).map((name) => createElement(Cell, { key: name, name }));
      return () => show(room, cells, size, () => forKeys(prefix, size, (key) => room.put(key, 'new')));
    },
  },
];
