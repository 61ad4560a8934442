import type { Home } from './home.ts';

/** In a checkout, each tool is an npm script. */
export const HOME: Home = {
  command: (tool, args) => (args === undefined ? `npm run ${tool}` : `npm run ${tool} -- ${args}`),
  serverCommand: 'npm start',
  aboutJson: ' (with npm run -s, nothing else)',
  simWorker: new URL('../sim-worker.ts', import.meta.url),
  doc: (page) => `docs/${page}`,
};
