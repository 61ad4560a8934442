import { OTHER_SWEEPS, testSweeps } from '../../../support/interrupted/suite.ts';

// The longest file of the sweeps. Its group starts early, so that it does not end alone on one core.
testSweeps(OTHER_SWEEPS);
