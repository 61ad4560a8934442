import { testFullQuota } from '../support/full-quota.ts';

testFullQuota('LevelDB');
