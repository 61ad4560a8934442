import { describe } from 'vitest';
import { inTabs } from '../support/sim-tabs.ts';
import { catalogSuite } from './catalog-suite.ts';

describe('the simulated catalogue', () => {
  catalogSuite({
    run: (test) =>
      inTabs((tabs) => {
        const { browser, page } = tabs.openTab();
        return test(browser.openCatalog(page, 'test'), () =>
          browser.openCatalog(tabs.openTab(browser).page, 'test'),
        );
      })(),
  });
});
