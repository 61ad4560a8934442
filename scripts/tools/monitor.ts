// The entry of `npm run monitor`.

import { runMonitor } from '../../src/tools/cli/monitor.ts';
import { CHECKOUT_ASSETS } from './assets.ts';

await runMonitor(CHECKOUT_ASSETS);
