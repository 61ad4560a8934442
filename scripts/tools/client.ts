// The entry of `npm run client`.

import { runClient } from '../../src/tools/cli/client.ts';
import { CHECKOUT_ASSETS } from './assets.ts';

await runClient(CHECKOUT_ASSETS);
