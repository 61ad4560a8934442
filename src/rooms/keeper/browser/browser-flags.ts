import type { BrowserType } from 'playwright';
import { BROWSER_ARGS } from '../../../cli/common/system-browsers.mjs';

/**
 * Chromium evicts sites, also those with durable storage, when less than 2 GB or 10 % of the disk is free, or when they
 * use over 80 % of it. These settings turn both rules off.
 *
 * They are not a stable interface, so the keeper also warns about low disk space.
 */
const NO_EVICTION = '--enable-features=StorageQuotaSettings:ShouldRemainAvailableBytes/0/PoolSizeRatio/1';

const FEATURE_FLAGS = ['--enable-features=', '--disable-features='];

/**
 * The flags that `tabraft keep` adds to Chromium's command line, after the `earlier` ones. Chromium uses only the last
 * `--enable-features` and `--disable-features`, so the returned flags also include the features listed in `earlier`.
 */
export function keepersFlags(earlier: readonly string[]): string[] {
  const own = [...BROWSER_ARGS, NO_EVICTION];
  const lists = FEATURE_FLAGS.map((flag) => {
    const features = [...earlier, ...own]
      .filter((arg) => arg.startsWith(flag))
      .flatMap((arg) => arg.slice(flag.length).split(','));
    return flag + [...new Set(features)].filter((feature) => feature !== '').join(',');
  });
  return [...own.filter((arg) => !FEATURE_FLAGS.some((flag) => arg.startsWith(flag))), ...lists];
}

/** Returns the flags that Playwright and the system's launch script pass, by starting a browser and querying it. */
export async function defaultFlagsOf(
  chromium: Pick<BrowserType, 'launch'>,
  options: Parameters<BrowserType['launch']>[0],
): Promise<string[]> {
  // The browser reports its command line only with this flag.
  const browser = await chromium.launch({ ...options, args: ['--enable-automation'] });
  try {
    const session = await browser.newBrowserCDPSession();
    return (await session.send('Browser.getBrowserCommandLine')).arguments;
  } finally {
    await browser.close();
  }
}
