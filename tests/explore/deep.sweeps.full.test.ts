import { DEEP } from '../../explore/plans.ts';
import { testPlan } from './support.ts';

testPlan(DEEP);
