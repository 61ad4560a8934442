import { GATE } from '../../explore/plans.ts';
import { testPlan } from './support.ts';

testPlan(GATE);
