import type { StoreIdentity } from '../../src/node/storage/common/storage.ts';

/** The commit of each earlier release. All other code names a release by its version. */
export const RELEASE_COMMITS = {
  '0.0.1': 'dc71417',
  '0.1.0': '630fe27',
  '0.2.0': 'ed76ec1f',
  '0.3.0': 'c5ecfd0d',
  '0.4.0': '623fbc3a',
  '0.5.0': 'd72f6113',
  '0.6.0': 'b1931c3b',
  '0.7.0': '72e2b249',
  '0.8.0': 'e5183ee2',
  '0.9.0': '6fbc178d',
  '1.0.0': '2df6dd4e',
} as const;

export type Version = keyof typeof RELEASE_COMMITS;

const memberOf = (commit: string): StoreIdentity => ({
  clusterId: `cluster-of-${commit}`,
  memberId: `member-of-${commit}`,
});

/** The member whose storage is in each folder of tests/fixtures. Checksums cover these ids, so they cannot be renamed. */
export const FIXTURE_MEMBERS = {
  '0.0.1': memberOf(RELEASE_COMMITS['0.0.1']),
  'opfs-log-2': memberOf('2ed3fa9'),
};
