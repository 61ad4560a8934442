import { expect, test } from 'tabraft/playwright';

async function buy(page, seat) {
  await page.locator(`[id="seat/${seat}"]`).click();
  const answer = page.getByRole('status').filter({ hasText: `seat ${seat}.` });
  return answer.textContent();
}

test('no seat is sold twice on slow links, or after a partition', async ({ tabraft }) => {
  const people = await tabraft.openPeople(3, '/');
  for (const [index, page] of people.entries()) await page.getByLabel('Your name').fill(`Buyer ${index}`);
  await tabraft.delay(200);
  const answers = await Promise.all(people.map((page) => buy(page, 1)));
  expect(answers.filter((answer) => answer === 'You have seat 1.')).toHaveLength(1);
  await tabraft.heal();

  const cutOff = await tabraft.leader();
  const others = people.filter((page) => page !== cutOff);
  await tabraft.partition([cutOff], others);
  expect(await buy(await tabraft.leader(others), 2)).toBe('You have seat 2.');
  await tabraft.heal();
  await tabraft.ready();
  expect(await buy(cutOff, 2)).toBe('Somebody else has seat 2.');
});
