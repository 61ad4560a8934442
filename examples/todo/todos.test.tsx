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
  location.hash = '';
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

test('a new todo, a tick and a delete wait for a host who is away, and are then saved', async () => {
  const { network, ada, page, stored } = await openList();
  await ada.browser.sleep();
  fireEvent.click(page.getAllByLabelText('Toggle Todo')[0] as Element);
  fireEvent.click(page.getAllByLabelText('Delete')[1] as Element);
  fireEvent.keyDown(page.getByLabelText('New todo'), { key: 'Enter', target: { value: 'bread' } });
  await network.sleep(60_000);
  expect(page.getAllByText(/Not saved yet/)).toHaveLength(3);
  expect(page.getByLabelText('Toggle Todo')).toHaveProperty('checked', true);

  await ada.browser.wake();
  await network.until(() => page.queryByText('Saved'));
  expect(page.getByRole('alert').textContent).toBe('');
  expect(page.getAllByText('bread')).toHaveLength(1);
  expect(await stored()).toEqual([
    { title: 'milk', completed: true },
    { title: 'bread', completed: false },
  ]);
});

// Some of the writes have failed when the host returns, and others still wait.
test.each([8000, 35_000])('the last click wins after an outage of %i ms', async (outageMs) => {
  const { network, ada, page, stored } = await openList();
  const click = (label: string, row: number) =>
    fireEvent.click(page.getAllByLabelText(label)[row] as Element);
  await ada.browser.sleep();
  click('Toggle Todo', 0);
  for (const value of ['bread', 'rice']) {
    fireEvent.keyDown(page.getByLabelText('New todo'), { key: 'Enter', target: { value } });
    const item = await network.until(() => page.queryByText(value)?.closest('li'));
    fireEvent.click(within(item).getByLabelText(value === 'bread' ? 'Toggle Todo' : 'Delete'));
  }
  await network.sleep(7000);
  click('Toggle Todo', 0);
  await network.sleep(outageMs - 7000);
  await ada.browser.wake();
  await network.until(() => page.queryByText('Saved'), { timeoutMs: 60_000 });
  expect(await stored()).toEqual([
    { title: 'milk', completed: false },
    { title: 'bread', completed: true },
    { title: 'tea', completed: false },
  ]);
});

test('a click while a waiting change is being saved replaces it', async () => {
  const { network, ada, bob, page, stored } = await openList();
  const toggle = () => fireEvent.click(page.getAllByLabelText('Toggle Todo')[0] as Element);
  await ada.browser.sleep();
  toggle();
  await network.sleep(40_000);
  await network.delay(200);
  await ada.browser.wake();
  await network.until(() => bob.cluster.status.hasQuorum);
  await network.sleep(50);
  expect(page.getByLabelText('Unsaved todos').textContent).toContain('Completed');
  toggle();
  await network.until(() => page.queryByText('Saved'));
  expect(await stored()).toMatchObject([{ title: 'milk', completed: false }, { title: 'tea' }]);
});

test('a waiting tick does not bring back a todo that another person has deleted', async () => {
  const { network, ada, bob, page, stored } = await openList();
  await network.isolate(bob);
  fireEvent.click(page.getAllByLabelText('Toggle Todo')[0] as Element);
  await ada.cluster.delete('todo/1');
  await network.until(() => page.queryByText(/Not saved yet/), { timeoutMs: 60_000 });
  await network.heal();
  await network.until(() => page.queryByText('Saved'));
  expect(await stored()).toMatchObject([{ title: 'tea' }]);
});

test('an open editor’s text stays if another person deletes the todo, and saved text does not', async () => {
  const { network, ada, page, stored } = await openList();
  fireEvent.change(page.getAllByLabelText('Note')[1] as Element, { target: { value: 'green' } });
  fireEvent.doubleClick(page.getByText('milk'));
  fireEvent.change(page.getByLabelText('Edit'), { target: { value: 'oat milk' } });
  expect(await stored()).toMatchObject([{ title: 'milk' }, { note: 'green' }]);
  await ada.cluster.delete({ prefix: 'todo/' });
  await network.until(() => page.queryByText(/somebody has deleted/));
  expect(within(page.getByLabelText('Lost edits')).getByRole('listitem').textContent).toContain('oat milk');
  fireEvent.click(page.getByText('Dismiss'));
  expect(page.getByLabelText('Lost edits').textContent).toBe('');
});

test('text that waits during an outage stays if its todo was deleted, unless by this user', async () => {
  const { network, ada, bob, page } = await openList();
  await network.isolate(bob);
  for (const [row, value] of ['organic', 'green'].entries())
    fireEvent.change(page.getAllByLabelText('Note')[row] as Element, { target: { value } });
  fireEvent.click(page.getAllByLabelText('Delete')[1] as Element);
  await ada.cluster.delete('todo/1');
  await network.sleep(60_000);
  await network.heal();
  await network.until(() => page.queryByText('Saved') && page.queryByText(/somebody has deleted/));
  expect(within(page.getByLabelText('Lost edits')).getByRole('listitem').textContent).toContain('organic');
});

test('an editor stays open if another person’s tick takes its todo out of the filter', async () => {
  location.hash = '/active';
  const { network, ada, page } = await openList();
  fireEvent.doubleClick(page.getByText('milk'));
  fireEvent.change(page.getByLabelText('Edit'), { target: { value: 'oat milk' } });
  await ada.cluster.put('todo/1', { title: 'milk', completed: true });
  await network.until(() => page.getByTestId('todo-count').textContent === '1 item left');
  expect(page.getByLabelText('Edit')).toHaveProperty('value', 'oat milk');
});

test('the two sides of a fork do not both call themselves tab A', async () => {
  const { network, ada, bob, page } = await openList();
  const host = show(ada);
  await network.stageFork(bob);
  await network.until(() => [host, page].every((side) => side.queryByText(/two versions/)));
  for (const side of [host, page]) expect(side.queryByText(/This is tab/)).toBeNull();
  await bob.cluster.joinOtherSide();
  await network.until(() => host.queryByText(/This is tab A/));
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
