import { gather, test } from '../support/app-site.ts';
import { expect } from '../support/fixtures.ts';

test('stageFork forks a room of real tabs, and both sides write', async ({ site, tabraft }) => {
  const [ada, bob] = await gather([await tabraft.openPerson(site.url), await tabraft.openPerson(site.url)]);
  await expect(tabraft.stageFork(ada.page)).rejects.toThrow('no majority without');
  await tabraft.stageFork(bob.page);
  for (const person of [ada, bob]) {
    await person.until({ isForked: true });
    await person.expectToWrite();
  }
});
