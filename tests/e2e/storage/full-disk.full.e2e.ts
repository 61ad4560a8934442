import { test } from '../support/fixtures.ts';
import { FULL_QUOTA_CASES } from '../support/full-quota.ts';

for (const { title, run } of FULL_QUOTA_CASES)
  test(title, ({ context, profile, server }) => run('LevelDB', context, profile, server.url));
