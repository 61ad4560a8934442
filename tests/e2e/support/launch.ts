import { BROWSER_ARGS, findOrInstallBrowser } from '../../../scripts/browser.mjs';
import { featureOf, type BackEnd } from './back-ends.ts';

/** How every browser of these tests is started. */
export const LAUNCH = { executablePath: findOrInstallBrowser(), args: BROWSER_ARGS };

/** Chromium uses only the last `--enable-features`, so pass any other features here. */
export function launchWith(backEnd: BackEnd, ...features: string[]): typeof LAUNCH {
  const all = [featureOf(backEnd), ...features];
  return { ...LAUNCH, args: [...LAUNCH.args, `--enable-features=${all.join()}`] };
}
