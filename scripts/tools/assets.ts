import { join } from 'node:path';
import type { ToolAssets } from '../../src/cli/commands/home/home.ts';
import { build, ROOT } from '../setup/setup.mjs';

/** A checkout builds what a tool needs from the current sources. It loads Vite and Playwright only then. */
export const CHECKOUT_ASSETS: ToolAssets = {
  configFile: join(ROOT, 'config.json'),
  async page() {
    console.error('Building the page …');
    await build();
    return join(ROOT, 'dist');
  },
  browser: async () => (await import('../browser.mjs')).findOrInstallBrowser(),
  timeline: async () => (await import('../package/build-timeline.mjs')).buildTimeline(),
};
