import { OTHER_SWEEPS, testSweeps } from '../support/interrupted/suite.ts';

testSweeps(OTHER_SWEEPS.filter(({ tabs }) => tabs !== 1));
