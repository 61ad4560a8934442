import { expect, test } from 'tabraft/playwright';

test('a bid shows at once, and counts when its link is back', async ({ tabraft }) => {
  const host = await tabraft.openPerson('/');
  await expect(host).toHaveURL(/#c=/);
  const guest = await tabraft.openPerson(host.url());
  await tabraft.ready();
  await guest.getByLabel('Your name').fill('Bob');
  await expect(host.getByLabel('People')).toContainText('Bob');
  await guest.getByRole('button', { name: '😮' }).click();
  await expect(host.locator('nav i')).toHaveText('😮');

  await tabraft.hold({ from: guest });
  await guest.getByRole('button', { name: 'Bid $50' }).press('Enter');
  await expect(guest.getByLabel('Bids')).toHaveText('Bob pending $50');
  await expect(host.getByLabel('Bids')).toBeEmpty();
  await tabraft.heal();
  for (const page of [host, guest]) await expect(page.getByLabel('Bids')).toHaveText('Bob $50');
});
