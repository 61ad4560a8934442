// The entry of `npm run client`.

import { runClient } from '../../src/cli/commands/client.ts';
import { CHECKOUT_ASSETS } from './assets.ts';

await runClient(CHECKOUT_ASSETS);
