// npm run sim. Unlike the installed command, it has the workloads of rooms.

import { runSim } from '../../src/cli/commands/sim.ts';
import { ALL_WORKLOADS } from './run.ts';

await runSim(ALL_WORKLOADS);
