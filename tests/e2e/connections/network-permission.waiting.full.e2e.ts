import { chromium, type Browser } from '@playwright/test';
import { directTo, expect, Tab } from '../support/fixtures.ts';
import { LAUNCH } from '../support/launch.ts';
import { test } from '../support/sites.ts';
import { openWindow } from '../support/window.ts';

const NAME = 'tabs.example';

/** A browser without a window answers its own question with no. This lets the page see the question as still open. */
function keepQuestionOpen(): void {
  const query = navigator.permissions.query.bind(navigator.permissions);
  navigator.permissions.query = async (descriptor) => {
    const status = await query(descriptor);
    return new Proxy(status, {
      get: (target, key) => {
        if (key === 'state') return target.state === 'denied' ? 'prompt' : target.state;
        const value: unknown = Reflect.get(target, key, target);
        return typeof value === 'function' ? (value.bind(target) as unknown) : value;
      },
    });
  };
}

function launch(port: number): Promise<Browser> {
  return chromium.launch({
    ...LAUNCH,
    args: [
      ...LAUNCH.args,
      `--host-resolver-rules=MAP ${NAME} 127.0.0.1`,
      // The browser takes this server for one on the internet. The tabs' own addresses are local.
      `--ip-address-space-overrides=127.0.0.1:${port}=public`,
      '--enable-features=LocalNetworkAccessChecks,LocalNetworkAccessChecksWebRTC',
    ],
  });
}

for (const relay of [false, true]) {
  const meanwhile = relay ? 'uses the relay' : 'explains the browser’s question';
  test(`a public site ${meanwhile}, and connects directly once local network access is granted`, async ({
    serve,
  }) => {
    const port = await serve({ isSecure: true, origins: [`https://${NAME}`], relay });
    const browser = await launch(port);
    try {
      const asked = await openWindow(browser, { ignoreHTTPSErrors: true });
      await asked.addInitScript(keepQuestionOpen);
      const rejected = await openWindow(browser, { ignoreHTTPSErrors: true });

      const first = await Tab.open(asked, `https://${NAME}:${port}/`);
      await first.ready();
      const second = await Tab.open(rejected, await first.link());
      const banners = [
        first.page.getByText('Allow this page to connect'),
        second.page.getByText('Local network access denied'),
      ];
      if (relay) {
        await second.ready();
        await first.page.getByRole('button', { name: /It runs through the signaling server$/ }).waitFor();
      }
      for (const banner of banners) await expect(banner).toBeVisible({ visible: !relay });

      for (const context of [asked, rejected]) await context.grantPermissions(['local-network-access']);
      await directTo(second, 1);
      await second.ready();
      expect(await second.put('greeting', 'hello')).toMatchObject({ outcome: 'ok' });
      for (const banner of banners) await expect(banner).toBeHidden();
    } finally {
      await browser.close();
    }
  });
}
