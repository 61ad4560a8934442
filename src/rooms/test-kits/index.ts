/** The entry point of `tabraft/testing`. See docs/testing/your-app.md. */

import { SimulatedNetwork } from './simulated/network.ts';
import type { NetworkOptions, TestNetwork } from './simulated/types.ts';

/** Simulated browsers whose tabs run the library's own code in virtual time. */
export function createTestNetwork(options: NetworkOptions = {}): TestNetwork {
  return new SimulatedNetwork(options);
}

export { explore } from './simulated/explore.ts';
export type * from './simulated/types.ts';
export type * from './contract/types.ts';
