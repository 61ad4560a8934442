/**
 * The parts of a release that the comparison uses. `builds.ts` bundles this file against the sources of each release,
 * so every name must exist in all releases that are compared.
 */

export { withActions } from '../../../src/rooms/library/actions/index.ts';
export { openGuest } from '../../../src/rooms/library/guest.ts';
export { openCluster } from '../../../src/rooms/library/index.ts';
export { guestNetworkOf, Mesh } from '../../../src/rooms/library/platform.ts';
export { APP_NODE, createRoomWorker } from '../../../src/rooms/library/worker/app-node.ts';
export { SimBrowser } from '../../../src/rooms/simulated-browser/device/browser.ts';
export { Uplink } from '../../../src/rooms/simulated-browser/device/uplink.ts';
export { TabNetwork } from '../../../src/rooms/simulated-browser/network.ts';
export { SimTab } from '../../../src/rooms/simulated-browser/tab.ts';
