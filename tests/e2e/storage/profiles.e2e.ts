import { expect } from '../support/fixtures.ts';
import { test, type Person, type PersonTab } from '../support/people.ts';

// Simulated browsers test the logic. These tests copy the files of real profiles.

const QUIET = { phase: 'ready', message: null, isForked: false } as const;

async function visit(person: Person, invitation = ''): Promise<PersonTab> {
  const tab = await person.newTab();
  await tab.open({ invitation });
  return tab;
}

const buy = ({ page }: PersonTab, buyer: string) =>
  page.evaluate(async (value) => {
    const sale = { if: [{ key: 'seat', value: null }], then: [{ put: 'seat', value }] };
    return (await appCluster.transact(sale, { timeoutMs: 60_000 })).applied;
  }, buyer);

const buyerIn = ({ page }: PersonTab) =>
  page.evaluate(async () => (await appCluster.get('seat', { timeoutMs: 60_000 }))?.value);

test('a profile that is copied to a second browser becomes two members, which sell a seat once', async ({
  people: { ada, bob },
}) => {
  await (await visit(ada)).put('before');
  await ada.quit();
  await bob.takeProfileOf(ada);

  const tabs = await Promise.all([visit(ada), visit(bob)]);
  const names = async () =>
    (await Promise.all(tabs.map((tab) => tab.status()))).map(({ name }) => name).sort();
  await expect.poll(names, { timeout: 60_000 }).toEqual(['A', 'B']);
  expect([await buy(tabs[0], 'Bob'), await buy(tabs[1], 'Cleo')]).toEqual([true, false]);
  for (const tab of tabs) await tab.until(QUIET);
});

test('a restored profile that resells a seat is reported as a fork, until its user joins the other side', async ({
  people: { ada, bob, cleo: backup },
}) => {
  const first = await ada.newTab();
  const invitation = await first.open();
  await first.put('before');
  await ada.quit();
  await backup.takeProfileOf(ada);
  await visit(ada);
  const buyer = await visit(bob, invitation);
  expect(await buy(buyer, 'Bob')).toBe(true);
  await buyer.call('close');
  await ada.quit();

  await ada.takeProfileOf(backup);
  const restored = await visit(ada);
  expect(await buy(restored, 'Cleo')).toBe(true);
  await buyer.open({ invitation });
  const message = expect.stringContaining('restored or copied') as unknown as string;
  for (const tab of [restored, buyer]) await tab.until({ isForked: true, message });
  expect(await buyerIn(restored)).toBe('Cleo');

  await restored.page.evaluate(() => appCluster.startAnew({ successor: 'force' }));
  for (const tab of [restored, buyer]) {
    await tab.until(QUIET);
    expect(await buyerIn(tab)).toBe('Bob');
  }
});
