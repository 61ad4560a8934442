import type { PageView } from '../../src/lab/model/view.ts';
import type { CustomDetail } from '../../src/lab/node/contract.ts';
import { clusterOf, withReport } from './cluster-of.ts';

const MODULE: CustomDetail = {
  file: 'register.js',
  state: {},
  instance: 'first',
  workload: 'register',
  methods: ['get', 'put'],
  hasCas: false,
  types: ['query', 'store'],
  held: [],
  hasMore: false,
  emptiedBy: null,
  error: null,
};

/** Three members run the module. Each change applies to the member at its place. */
export function running(...changes: Partial<CustomDetail>[]): Pick<PageView, 'live' | 'algorithmFile'> {
  let cluster = clusterOf(3);
  for (const at of [0, 1, 2])
    cluster = withReport(cluster, at, {}, { custom: { ...MODULE, ...changes[at] } });
  return { live: cluster.live, algorithmFile: MODULE.file };
}
