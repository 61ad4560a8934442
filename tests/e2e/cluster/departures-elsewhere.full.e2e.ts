import { IN_ONE_BROWSER, test, type Driven } from '../support/app-site.ts';
import { firefoxPath } from '../support/firefox.ts';
import { WebKit, webKitPath } from '../support/webkit.ts';

// The departures of departures.waiting.full.e2e.ts, in other browsers than Chromium.

for (const [departure, play] of Object.entries(IN_ONE_BROWSER)) {
  test(`a single Firefox browser can write after ${departure}`, async ({ firefoxBrowser, site }) => {
    test.skip(firefoxPath === undefined, 'no Firefox is installed');
    const context = await firefoxBrowser.createBrowserContext();
    await play(async () => {
      const page = await context.newPage();
      await page.goto(site.url);
      return page as Driven;
    });
    await context.close();
  });
}

test('a single WebKit browser can write after each kind of tab departure', async ({ site }) => {
  test.skip(webKitPath === undefined, 'webkit2gtk-driver or xvfb is not installed');
  for (const [departure, play] of Object.entries(IN_ONE_BROWSER))
    await test.step(departure, async () => {
      const webKit = await WebKit.launch();
      await play(() => webKit.newPage(site.url)).finally(() => webKit.close());
    });
});
