import { expect, openTabs, test } from '../support/fixtures.ts';
import { LAUNCH } from '../support/launch.ts';
import { RealBrowser } from '../../../src/cli/drive/browser.ts';
import { missingWrites, Writer } from '../support/writer.ts';

test('data survives when the browser is killed during writes and its profile is reopened', async ({
  profile,
  server,
}) => {
  const first = await RealBrowser.launch(LAUNCH.executablePath, profile);
  const tabs = await openTabs(first, server.url, 3);
  const ids = (await Promise.all(tabs.map((tab) => tab.status()))).map((status) => status.memberId);
  const writer = new Writer('kill', () => tabs);
  await expect.poll(() => writer.acknowledged.size).toBeGreaterThan(50);
  await first.kill();
  await writer.stop();

  const second = await RealBrowser.launch(LAUNCH.executablePath, profile);
  try {
    const reopened = await openTabs(second, server.url, 3);
    const statuses = await Promise.all(reopened.map((tab) => tab.status()));
    expect(statuses.map((status) => status.memberId).sort()).toEqual(ids.sort());
    for (const tab of reopened) expect(await missingWrites(tab, writer.acknowledged)).toEqual([]);
  } finally {
    await second.close();
  }
});
