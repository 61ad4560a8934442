// npm start: installs packages if needed, builds the page and runs the server, all in this process.

import { join } from 'node:path';
import { endWithNpmShell } from '../src/cli/common/npm-shell.mjs';
import { build, ROOT, setUp } from './setup/setup.mjs';
import { changedCommandLine, runCommand } from '../src/cli/common/start-options.mjs';

endWithNpmShell('node scripts/start.mjs');
await runCommand('start', async (options) => {
  setUp();
  if (options.appDir === null) await build();
  const { register } = await import('tsx/esm/api');
  register();
  const { serve } = await import('../signaling/main.ts');
  await serve({
    ...options,
    config: options.config ?? join(ROOT, 'config.json'),
    commandLine: (option) => changedCommandLine('start', process.argv.slice(2), option),
    distDir: join(ROOT, 'dist'),
    certificatesDir: join(ROOT, '.certificates'),
  });
});
