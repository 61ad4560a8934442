import { gather, test } from '../support/app-site.ts';
import { expect } from '../support/fixtures.ts';

test('openKeeper runs an unmodified app as a keeper, and a reloaded tab reports when that keeper is away', async ({
  site,
  tabraft,
}) => {
  const [person, keeper] = await gather([
    await tabraft.openPerson(site.url),
    await tabraft.openKeeper(site.url),
  ]);
  await tabraft.ready();
  expect(await person.voters()).toBe('B');

  await person.call('close');
  await keeper.put('after');
  for (const { page } of [keeper, person]) await page.reload();
  await person.open();
  await person.until({ outage: { cause: 'keeper-away', missing: ['B'], needed: 1 } });
  await keeper.open();
  await person.expectToWrite();
});
