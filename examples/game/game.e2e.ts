import { expect, test } from 'tabraft/playwright';

test('a game on flaky links is played to its end', async ({ tabraft }) => {
  const red = await tabraft.openPerson('/');
  await red.getByRole('button', { name: 'New room' }).click();
  await red.getByRole('button', { name: 'Play Red' }).click();
  const link = await red.getByLabel('Invitation').inputValue();
  const yellow = await tabraft.openPerson(link);
  const spectator = await tabraft.openPerson(link);
  await tabraft.ready();
  await yellow.getByRole('button', { name: 'Play Yellow' }).click();

  await tabraft.preset('flaky', spectator);
  await tabraft.duplicate();
  for (const [move, page] of [red, yellow, red, yellow, red, yellow, red].entries()) {
    await expect(page.getByRole('status')).toHaveText('Your turn.');
    await page.getByRole('button', { name: `Column ${page === red ? 4 : 1}` }).click();
    await expect(page.locator('.board .Red, .board .Yellow')).toHaveCount(move + 1);
  }
  await tabraft.heal();
  for (const page of [red, yellow, spectator]) await expect(page.getByRole('status')).toHaveText('Red wins!');
});
