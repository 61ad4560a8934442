import { MUST_HAPPEN_WITH_ADVICE, runAdvice } from './scenarios/advice/run.ts';
import { MUST_HAPPEN_TO_COPIES, runCopies } from './scenarios/copies/run.ts';
import { MUST_HAPPEN_IN_DAYS, runDays } from './scenarios/days/run.ts';
import { MUST_HAPPEN_WITH_GUESTS, runGuests } from './scenarios/guests/run.ts';
import type { SeedOptions, RunResult } from '../../src/sim/invariants/result.ts';
import { MUST_HAPPEN_WHEN_IDLE, runIdle } from './scenarios/rest/run.ts';
import { runTabs } from './scenarios/tabs/run.ts';
import { mustHappenOnUplinks, runUplink } from './scenarios/uplink/run.ts';
import { MUST_HAPPEN_IN_WAITS, runWaits } from './scenarios/waits/run.ts';
import {
  ACTION_TRANSITIONS,
  APP_FAULT_KINDS,
  HIDDEN_SLEEP_KIND,
  PATH_FAULT_KINDS,
  SERIES_FAULT_KIND,
  TAB_FAULT_KINDS,
  TIMING_FAULT_KINDS,
} from '../../src/sim/common/fault-kinds.ts';
import { drawTabSchedule } from './workload/schedule.ts';
import { isOfNodes, isOfTabs } from '../../src/sim/common/schedule.ts';
import { MUTANTS } from './catalog.ts';
import { NODE_WORKLOADS, type SweptRuns, type Workloads } from '../../src/sim/workloads.ts';

/** Runs one seed. */
export async function run(options: SeedOptions): Promise<RunResult> {
  const { algorithm } = options;
  if (algorithm === 'tabs') return runTabs(options);
  if (algorithm === 'days') return runDays(options);
  if (algorithm === 'copies') return runCopies(options);
  if (algorithm === 'advice') return runAdvice(options);
  if (algorithm === 'guests') return runGuests(options);
  if (algorithm === 'waits') return runWaits(options);
  if (algorithm === 'rest') return runIdle(options);
  if (algorithm === 'uplink') return runUplink(options);
  return NODE_WORKLOADS.run(options);
}

const MUST_HAPPEN_IN_TABS = [
  ...TAB_FAULT_KINDS,
  ...PATH_FAULT_KINDS,
  ...APP_FAULT_KINDS,
  HIDDEN_SLEEP_KIND,
  ...TIMING_FAULT_KINDS,
  SERIES_FAULT_KIND,
  ...ACTION_TRANSITIONS.map((transition) => `fault in ${transition}`),
  'circuit opened',
  'circuit replaced',
  'lock granted',
  'lock unavailable',
  'lock lost',
  'lock order checked',
  'watched changes',
  'watch missed',
  'mirror checked',
  'error too-large',
  'action done',
  'action rejected',
  'action unknown',
  'action outdated',
  'action predicted',
  'actions batched',
  'action read numbers',
  'error overloaded',
  'reports checked',
  'timer failed',
  'timer fired',
  'timer replaced',
  'timer cancelled',
  'clock compared',
  'update got its turn',
];

function mustHappen(options: SweptRuns): readonly string[] {
  const { algorithm, rooms } = options;
  if (algorithm === 'tabs') return MUST_HAPPEN_IN_TABS;
  if (algorithm === 'days') return MUST_HAPPEN_IN_DAYS;
  if (algorithm === 'copies') return MUST_HAPPEN_TO_COPIES;
  if (algorithm === 'advice') return MUST_HAPPEN_WITH_ADVICE;
  if (algorithm === 'guests') return MUST_HAPPEN_WITH_GUESTS;
  if (algorithm === 'waits') return MUST_HAPPEN_IN_WAITS;
  if (algorithm === 'rest') return MUST_HAPPEN_WHEN_IDLE;
  if (algorithm === 'uplink') return mustHappenOnUplinks(rooms);
  return NODE_WORKLOADS.mustHappen(options);
}

const faultsOf: Workloads['faultsOf'] = (options) => {
  const { seed, algorithm } = options;
  if (algorithm === 'tabs' || algorithm === 'guests') return drawTabSchedule(seed, algorithm);
  // The other workloads of tabs have no schedule to shrink, because each of their events depends on the earlier ones.
  return isOfNodes(algorithm) ? NODE_WORKLOADS.faultsOf(options) : [];
};

/** In a scripted run, each tab makes only a call or two after each event. */
const MIN_OPERATIONS_AFTER_EVENTS = 20;
/** The `rest` workload makes few calls, because each one wakes the room. */
const MIN_IDLE_OPERATIONS = 2;

function minOperations(runs: SweptRuns): number {
  const { algorithm } = runs;
  if (algorithm === 'rest') return MIN_IDLE_OPERATIONS;
  const isScripted = isOfTabs(algorithm) && algorithm !== 'tabs' && algorithm !== 'guests';
  return isScripted ? MIN_OPERATIONS_AFTER_EVENTS : NODE_WORKLOADS.minOperations(runs);
}

/** The workloads of nodes, and those of whole tabs, which test the room library. */
export const ALL_WORKLOADS: Workloads = {
  descriptions: {
    ...NODE_WORKLOADS.descriptions,
    tabs: 'the public API, in whole simulated tabs',
    days: 'users who join and leave over several days',
    guests: 'guests, with invitations that expire or are revoked',
    waits: 'call latency on slow networks and after absences',
    copies: 'browsers that are cloned or restored from backups',
    advice: 'users who follow status.advice after outages, forks and deployments',
    rest: 'faults in an idle room',
    uplink: 'bulk transfers over slow lines',
  },
  mutants: MUTANTS,
  faultsOf,
  run,
  mustHappen,
  minOperations,
};
