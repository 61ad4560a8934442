import { expect, test } from '../support/fixtures.ts';
import { LAUNCH } from '../support/launch.ts';
import { RealBrowser } from '../../../src/cli/drive/browser.ts';

test('a driven browser hides its background tabs, but not those of other people', async ({ profile }) => {
  const browser = await RealBrowser.launch(LAUNCH.executablePath, profile);
  try {
    const pages = [await browser.newPage('about:blank'), await browser.newPage('about:blank')];
    const other = await browser.newPerson();
    pages.push(other, await other.context().newPage());
    await expect
      .poll(() => Promise.all(pages.map((page) => page.evaluate(() => document.visibilityState))))
      .toEqual(['hidden', 'visible', 'visible', 'visible']);
  } finally {
    await browser.close();
  }
});
