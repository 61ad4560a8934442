import { join } from 'node:path';
import { build, ROOT } from '../../../../scripts/setup/setup.mjs';
import type { Home } from './home.ts';

/** A checkout builds what a tool needs from the current sources. It loads Vite and Playwright only then. */
export const HOME: Home = {
  command: (tool, args) => (args === undefined ? `npm run ${tool}` : `npm run ${tool} -- ${args}`),
  serverCommand: 'npm start',
  aboutJson: ' (with npm run -s, nothing else)',
  doc: (page) => `docs/${page}`,
  configFile: join(ROOT, 'config.json'),
  async page() {
    console.error('Building the page …');
    await build();
    return join(ROOT, 'dist');
  },
  browser: async () => (await import('../../../../scripts/browser.mjs')).findOrInstallBrowser(),
  timeline: async () => (await import('../../../../scripts/package/build-timeline.mjs')).buildTimeline(),
};
