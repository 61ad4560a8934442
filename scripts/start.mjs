// npm start: installs packages if needed, builds the page and runs the server, all in this process.

import { join } from 'node:path';
import { endWithNpmShell } from '../src/cli/common/npm-shell.mjs';
import { build, ROOT, setUp } from './setup/setup.mjs';

endWithNpmShell('node scripts/start.mjs');
// The options' parser is a package too.
setUp();
const { register } = await import('tsx/esm/api');
register();
const { changedCommandLine, runCommand } = await import('../src/cli/common/start-options.ts');
await runCommand('start', async (options) => {
  if (options.appDir === null) await build();
  const { serve } = await import('../src/cli/serve/main.ts');
  await serve({
    ...options,
    config: options.config ?? join(ROOT, 'config.json'),
    commandLine: (option) => changedCommandLine('start', process.argv.slice(2), option),
    distDir: join(ROOT, 'dist'),
    certificatesDir: join(ROOT, '.certificates'),
  });
});
