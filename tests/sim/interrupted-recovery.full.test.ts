import { OTHER_SWEEPS, testSweeps } from '../support/interrupted/suite.ts';

// The other half is in interrupted-pairs.full.test.ts, because two files can use two cores.
testSweeps(OTHER_SWEEPS.filter(({ tabs }) => tabs === 1));
