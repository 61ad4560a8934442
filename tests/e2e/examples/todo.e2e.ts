import { expect } from '../support/fixtures.ts';
import { test, TodoTab } from '../support/todo-app.ts';

// `examples/todo`, with real keys and clicks. todo.full.e2e.ts edits it over a slow link.

test('a list’s URL creates no room in another browser, and signing out removes the lists from every tab', async ({
  context,
  otherBrowser,
  todoUrl,
}) => {
  const work = await TodoTab.open(context, todoUrl);
  await work.title.pressSequentially('Work');
  await work.add('report');
  await work.saved();
  const home = await TodoTab.open(context, todoUrl);
  await home.follow('New list');
  await expect(home.page.getByRole('link', { name: 'Work' })).toBeVisible();
  await home.loaded();
  await home.title.pressSequentially('Home');
  await home.saved();
  await expect(home.title).toHaveValue('Home');
  await work.follow('Active');
  await work.page.reload();
  await expect(work.title).toHaveValue('Work');
  expect(work.page.url()).toBe(`${todoUrl}?list=${work.listId}#/active`);

  const elsewhere = new TodoTab(await (await otherBrowser()).newPage());
  const { page } = elsewhere;
  await page.goto(work.page.url());
  await expect(page.getByRole('alert')).toContainText('does not have this room');
  expect(page.workers()).toEqual([]);
  // The user follows that advice, and later pastes another link behind the address.
  await page.goto(await work.link());
  await elsewhere.expectToShow('report');
  await page.goto(page.url() + new URL(await home.link()).hash);
  await expect(elsewhere.title).toHaveValue('Home');
  expect(page.url()).toBe(home.page.url());
  await page.evaluate(() => void setTimeout(() => history.back()));
  await expect(elsewhere.title).toHaveValue('Work');
  await elsewhere.follow('Home');
  await expect(elsewhere.title).toHaveValue('Home');

  const sibling = await TodoTab.open(page.context(), await home.link());
  page.once('dialog', (dialog) => void dialog.accept());
  await page.getByRole('button', { name: 'Sign out' }).click();
  for (const each of [page, sibling.page]) {
    await expect(each.getByRole('alert')).toContainText('You are signed out.');
    await expect.poll(() => each.evaluate(() => Object.keys(localStorage))).toEqual([]);
  }
  for (const each of [page, sibling.page]) {
    await each.reload();
    await expect(each.getByRole('alert')).toContainText('does not have this room');
  }
  await work.add('after');
  await work.saved();
  await work.expectToShow('report', 'after');
});
