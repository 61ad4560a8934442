import type { BrowserContext } from '@playwright/test';

/**
 * Gives the browser's pages the server's `config.json` with other values in one section. It is fetched once. A page may ask
 * for it while the test ends, and a request that the test passed on to the server would then fail.
 */
export async function changeConfig(
  browser: BrowserContext,
  serverUrl: string,
  section: 'limits' | 'timing',
  values: Record<string, number>,
): Promise<void> {
  const response = await browser.request.get(new URL('config.json', serverUrl).href);
  const config = (await response.json()) as Record<typeof section, object>;
  const json = { ...config, [section]: { ...config[section], ...values } };
  await browser.route('**/config.json', (route) => route.fulfill({ json }));
}
