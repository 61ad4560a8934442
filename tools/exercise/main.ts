import { ROOT } from '../../scripts/setup/setup.mjs';
import { exitStatusOf } from '../../src/cli/commands/usage.ts';
import { run } from './command.ts';

const environment = { root: ROOT, cwd: process.env['INIT_CWD'] ?? process.cwd(), print: console.log };

process.exitCode = await exitStatusOf('exercise', () => run(process.argv.slice(2), environment));
