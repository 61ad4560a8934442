// The entry of `npm run monitor`.

import { runMonitor } from '../../src/cli/commands/monitor.ts';
import { CHECKOUT_ASSETS } from './assets.ts';

await runMonitor(CHECKOUT_ASSETS);
