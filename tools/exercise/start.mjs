// npm run exercise: installs packages if needed, because it can be the first command that a student runs.

import { setUp } from '../../scripts/setup/setup.mjs';
import { endWithNpmShell } from '../../src/cli/common/npm-shell.mjs';

endWithNpmShell('node tools/exercise/start.mjs');
setUp();
const { register } = await import('tsx/esm/api');
register();
await import('./main.ts');
