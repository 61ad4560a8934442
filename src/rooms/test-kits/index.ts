/** The entry point of `tabraft/testing`. See docs/testing/your-app.md. */

import { SimulatedNetwork } from './simulated/network.ts';
import type { NetworkOptions, TestNetwork } from './simulated/types.ts';

/**
 * Simulated browsers whose tabs run the library's own code in virtual time.
 *
 * In jsdom, it polyfills `TextEncoder`, `TextDecoder` and `Blob.prototype.arrayBuffer`. The package has only ES
 * modules, so Jest needs `--experimental-vm-modules`, and an `import`. With Jest 30.5 on Node.js 24.9 or later,
 * `require` works too.
 *
 * Virtual time advances by itself until the pages are idle, so a plain `await` works for both calls and views.
 *
 * To let the process exit, virtual time stops after 30 virtual seconds without page activity, or ten virtual minutes
 * without a successful call or transfer progress. The next call restarts it. To wait for a later action timer, use
 * `sleep`, or `until` with `timeoutMs`.
 *
 * While a test waits for a real timer or file, an unpredictable amount of virtual time passes. Your test runner's fake
 * timers do not affect virtual time.
 */
export function createTestNetwork(options: NetworkOptions = {}): TestNetwork {
  return new SimulatedNetwork(options);
}

export { explore } from './simulated/explore.ts';
export type * from './simulated/types.ts';
export type * from './contract/types.ts';
