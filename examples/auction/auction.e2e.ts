import { expect, test } from 'tabraft/playwright';

test('a bidder’s reaction and bid reach the host, until the host replaces the link', async ({ tabraft }) => {
  const host = await tabraft.openPerson('/');
  const bidders = host.getByRole('region', { name: 'Bidders' });
  await bidders.getByRole('button', { name: 'Create a link' }).click();
  const bob = await tabraft.openPerson(await host.getByLabel('Bidders link').inputValue());
  await bob.getByLabel('Your name').fill('Bob');
  await expect(host.getByLabel('Guests')).toContainText('Bob');
  await bob.getByRole('button', { name: '😮' }).click();
  await expect(host.locator('nav i')).toHaveText('😮');

  await bob.getByLabel('Your bid').fill('50');
  await host.getByRole('button', { name: 'Open lot 1' }).click();
  await expect(bob.getByLabel('Lots')).toContainText('Open');
  await bob.keyboard.press('Enter');
  await expect(host.getByLabel('Bids')).toHaveText('Bob $50');

  await bob.reload();
  await expect(bob.getByRole('status')).toHaveText('You have bid $50 for lot 1.');

  const oldLink = await host.getByLabel('Bidders link').inputValue();
  host.once('dialog', (dialog) => void dialog.accept());
  await bidders.getByRole('button', { name: 'Replace the link' }).click();
  await expect(bob.getByRole('alert')).toContainText('no longer valid');
  await expect(host.getByLabel('Bidders link')).not.toHaveValue(oldLink);
  await bob.goto(await host.getByLabel('Bidders link').inputValue());
  await expect(bob.getByLabel('Your name')).toHaveValue('Bob');
});
