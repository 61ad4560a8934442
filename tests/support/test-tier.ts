/**
 * The patterns of the test files that this run leaves out. `.ci/run` sets `TEST_TIER=gate`, unless it gets `--all`. The
 * file name determines the tier, because a list would drift, and tags would require loading every file. Selecting tests
 * by changed files would save little for the riskiest changes, since most test files import the core.
 */
export function leftOutTests(tier = process.env['TEST_TIER'] ?? ''): string[] {
  if (tier === '') return [];
  if (tier === 'gate') return ['**/*.full.*.ts'];
  throw new Error(`TEST_TIER: expected "gate", or no value for all tests, received "${tier}"`);
}
