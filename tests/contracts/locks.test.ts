import { beforeAll, describe } from 'vitest';
import { SimTabs, type OpenTab } from '../support/sim-tabs.ts';
import { locksSuite } from './locks-suite.ts';

describe.each([
  ['leader', 0, 1],
  ['follower', 1, 0],
] as const)('the locks of a simulated %s', (_role, own, other) => {
  const tabs = new SimTabs({ portMs: [0, 20] });
  let three: [OpenTab, OpenTab, OpenTab];
  beforeAll(async () => {
    three = await tabs.time.run(tabs.openThree());
  });
  // The limit is below every timeout of the library, so no claim holds by waiting for one.
  locksSuite({
    isNative: false,
    run: (test) => tabs.time.run(test(three[own].cluster.locks, three[other].cluster.locks), 2000),
  });
});
