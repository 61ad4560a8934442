// npm run dev: like npm start, but with Vite's hot reload instead of a build (see vite.config.ts).

import { endWithNpmShell } from '../src/cli/common/npm-shell.mjs';
import { ROOT, setUp } from './setup/setup.mjs';

const HELP = `Usage: npm run dev

Serves the page from its sources, with hot reload, and the signaling server on the same port.
The environment variable PORT sets the port (default: 5173).

SIGINT (Ctrl-C) and SIGTERM stop the server.
Exit status: 0 the server was stopped; 1 it could not start.`;

const [argument] = process.argv.slice(2);
if (argument !== undefined) {
  const isHelp = argument === '--help' || argument === '-h';
  console[isHelp ? 'log' : 'error'](
    isHelp ? HELP : `Unknown argument ${argument}: see npm run dev -- --help`,
  );
  process.exit(isHelp ? 0 : 1);
}

endWithNpmShell('node scripts/dev.mjs');
setUp();
const { createServer } = await import('vite');
const server = await createServer({ root: ROOT, clearScreen: false });
try {
  await server.listen();
  server.printUrls();
  console.log('Open it in three tabs to form a cluster. Ctrl-C stops the server.');
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exit(1); // File watchers and timers would keep the process alive.
}
for (const signal of ['SIGINT', 'SIGTERM']) {
  process.once(signal, async () => {
    // Vite handles SIGTERM itself and ends the process with this exit code.
    process.exitCode = 0;
    await server.close();
    process.exit(0);
  });
}
