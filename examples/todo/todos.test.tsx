// @vitest-environment jsdom
import { cleanup, fireEvent, render, within } from '@testing-library/react';
import type { Json } from 'tabraft';
import { createTestNetwork, type ClusterTab } from 'tabraft/testing';
import { afterEach, expect, test, vi } from 'vitest';
import { list } from './data.ts';
import { Todos } from './todos.tsx';

afterEach(() => {
  cleanup();
  vi.restoreAllMocks();
});

/** Renders the page of one simulated tab, and returns the queries for it. */
function show({ cluster }: ClusterTab<Json>) {
  const { container } = render(
    <list.ClusterProvider cluster={cluster}>
      <Todos />
    </list.ClusterProvider>,
  );
  return within(container);
}

/** Ada has created a list with two todos, and has its only vote. */
async function openList() {
  const network = createTestNetwork({ seed: 1 });
  const [ada, bob] = await network.openTabs(2, { app: 'todos', codec: 'json' });
  await ada.cluster.put('todo/1', { title: 'milk', completed: false });
  await ada.cluster.put('todo/2', { title: 'tea', completed: false });
  const page = show(bob);
  await network.until(() => page.queryByText('tea'));
  const stored = async () => {
    await network.sleep(1000);
    return (await ada.cluster.entries({ prefix: 'todo/' })).map(({ value }) => value);
  };
  return { network, ada, bob, page, stored };
}

test('an editor that closes unchanged keeps another person’s rename', async () => {
  const { network, ada, page, stored } = await openList();
  fireEvent.doubleClick(page.getByText('milk'));
  await ada.cluster.put('todo/1', { title: 'oat milk', completed: false });
  await network.until(() => page.queryByText('oat milk'));
  fireEvent.blur(page.getByLabelText('Edit'));
  expect(await stored()).toMatchObject([{ title: 'oat milk' }, { title: 'tea' }]);
});

test('a double click deletes one todo', async () => {
  const { network, page, stored } = await openList();
  fireEvent.click(page.getAllByLabelText('Delete')[0] as Element, { detail: 1 });
  await network.until(() => !page.queryByText('milk'));
  fireEvent.click(page.getByLabelText('Delete'), { detail: 2 });
  expect(await stored()).toMatchObject([{ title: 'tea' }]);
});

test('a todo that is added during an outage stays and is saved once, and errors end with the outage', async () => {
  const { network, bob, page, stored } = await openList();
  await network.isolate(bob);
  fireEvent.keyDown(page.getByLabelText('New todo'), { key: 'Enter', target: { value: 'bread' } });
  fireEvent.click(page.getAllByLabelText('Delete')[0] as Element);
  await network.until(() => page.queryByText(/Not saved yet/));
  await network.sleep(60_000);
  expect(page.getByLabelText('Unsaved todos').textContent).toContain('bread');
  expect(page.getByRole('alert').textContent).not.toBe('');

  await network.heal();
  await network.until(() => page.queryByText('Saved'));
  expect(page.getByRole('alert').textContent).toBe('');
  expect(page.getAllByText('bread')).toHaveLength(1);
  expect((await stored()).filter((todo) => JSON.stringify(todo).includes('bread'))).toHaveLength(1);
});

test('an essential tab shows its name and asks before it closes, and another can start anew without it', async () => {
  const { network, ada, bob, page } = await openList();
  const mayClose = () => dispatchEvent(new Event('beforeunload', { cancelable: true }));
  expect(mayClose()).toBe(true);
  const host = show(ada);
  await network.until(() => host.queryByText(/This is tab A. Keep it open/));
  expect(mayClose()).toBe(false);

  await ada.close();
  const button = await network.until(() => page.queryByText('Start anew'), { timeoutMs: 60_000 });
  const confirm = vi.spyOn(window, 'confirm').mockReturnValue(false);
  fireEvent.click(button);
  await network.sleep(20_000);
  expect(bob.cluster.status.hasQuorum).toBe(false);
  confirm.mockReturnValue(true);
  fireEvent.click(button);
  await network.until(() => bob.cluster.status.hasQuorum && page.queryByText('Saved'));
  expect(page.getAllByTestId('todo-item')).toHaveLength(2);
});
