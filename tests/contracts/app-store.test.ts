import { describe } from 'vitest';
import { inTabs } from '../support/sim-tabs.ts';
import { appStoreSuite } from './app-store-suite.ts';

describe('the simulated records of apps', () => {
  appStoreSuite((test) =>
    inTabs((tabs) => {
      const { browser, page } = tabs.openTab();
      return test((app) => browser.appStores.open(page, app));
    })(),
  );
});
