import { GATE, WALKS } from '../../tools/explore/plans.ts';
import { flagsOf, walkFlags } from '../../tools/explore/run.ts';
import { testPlan } from './support.ts';

// The full tier makes the rest of the walks.
testPlan([...GATE.map(flagsOf), ...WALKS.map((walks) => walkFlags({ ...walks, count: walks.count / 10 }))]);
