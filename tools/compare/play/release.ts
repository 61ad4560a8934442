/**
 * The parts of a release that the comparison uses. `builds.ts` bundles this file against the sources of each release,
 * so every path and name must exist in all releases that are compared.
 */

export { withActions } from '../../../src/library/actions/index.ts';
export { openGuest } from '../../../src/library/guest.ts';
export { openCluster } from '../../../src/library/index.ts';
export { guestNetworkOf, Mesh } from '../../../src/library/platform.ts';
export { APP_NODE, createRoomWorker } from '../../../src/library/worker/app-node.ts';
export { SimBrowser } from '../../../src/sim/platform/device/browser.ts';
export { Uplink } from '../../../src/sim/platform/device/uplink.ts';
export { TabNetwork } from '../../../src/sim/platform/network.ts';
export { SimTab } from '../../../src/sim/platform/tab.ts';
