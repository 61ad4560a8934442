import { expect } from '../support/fixtures.ts';
import { slowDown } from '../support/slow-line.ts';
import { test, TodoTab } from '../support/todo-app.ts';

// `examples/todo`, with real keys and clicks. todo-seeds.full.e2e.ts works it at random.

test('a second device edits the list without waiting for its 150 ms round trip, and two tabs stay in sync', async ({
  context,
  otherBrowser,
  todoUrl,
}) => {
  const first = await TodoTab.open(context, todoUrl);
  const second = await TodoTab.open(context, todoUrl);
  const device = await TodoTab.open(await slowDown(await otherBrowser(), 150), await first.link());
  const { page } = device;
  expect(page.url()).toBe(`${todoUrl}?list=${first.listId}`);
  await device.saved();

  // Each of these reads the page once, so the write must show without its round trip.
  await device.add('milk', ' <b>eggs</b> ', 'tea');
  expect(await device.shown()).toEqual(['milk', '<b>eggs</b>', 'tea']);
  await device.item('tea').getByRole('checkbox').check();
  expect(await page.getByTestId('todo-count').textContent()).toBe('2 items left');
  await page.getByLabel('Mark all as complete').check();
  await device.item('milk').getByRole('checkbox').uncheck();
  await device.edit('milk', ' oat milk ');
  await device.edit('tea', 'coffee', 'Escape');
  expect(await device.shown()).toEqual(['oat milk', '+<b>eggs</b>', '+tea']);
  await device.edit('tea', ' ');
  await device.follow('Completed');
  await device.expectToShow('+<b>eggs</b>');
  await page.goBack();
  await page.getByRole('button', { name: 'Clear completed' }).click();
  await device.expectToShow('oat milk');

  await device.title.pressSequentially('summer party', { delay: 40 });
  await page.keyboard.press('Home');
  await page.keyboard.type('big ', { delay: 120 });
  await device.saved();
  for (const tab of [first, second, device]) {
    await expect(tab.title).toHaveValue('big summer party');
    await tab.expectToShow('oat milk');
  }

  // The note is a trimmed property of the todo. Another tab changes the same object while it is typed.
  const note = (tab: TodoTab) => tab.page.getByLabel('Note');
  await Promise.all([
    note(device).pressSequentially('2 l or so ', { delay: 250 }),
    expect(note(first))
      .not.toHaveValue('')
      .then(() => first.edit('oat milk', 'soy milk')),
  ]);
  await device.saved();
  await expect(note(device)).toHaveValue('2 l or so ');
  await page.keyboard.press('Tab');
  for (const tab of [first, second, device]) {
    await expect(note(tab)).toHaveValue('2 l or so');
    await tab.expectToShow('soy milk');
  }

  // The device has no vote, so its write fails once the others have gone.
  await Promise.all([first.page.close(), second.page.close()]);
  await device.add('bread');
  await expect(page.getByLabel('Unsaved todos')).toContainText('bread');
  expect(await device.shown()).toEqual(['soy milk']);
  await device.edit('soy milk', 'rice milk');
  await expect(device.items.getByRole('alert')).toBeVisible({ timeout: 45_000 });
  await expect(page.getByTestId('todo-title')).toHaveText('rice milk');
});
