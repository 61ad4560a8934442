import { describe } from 'vitest';
import { ClusterCatalog } from '../../src/tab/browser/catalog.ts';
import { catalogSuite } from '../contracts/catalog-suite.ts';

describe('the catalogue in IndexedDB', () => {
  catalogSuite({
    run: (test) => {
      const app = crypto.randomUUID();
      return test(new ClusterCatalog(app), () => new ClusterCatalog(app));
    },
  });
});
