import { OTHER_SWEEPS, testSweeps } from '../support/interrupted/suite.ts';

// This file takes about half an hour. Its group starts early, so that it does not end alone on one core.
testSweeps(OTHER_SWEEPS);
