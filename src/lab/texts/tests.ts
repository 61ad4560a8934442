import { plural, formatMs } from './format.ts';
import type { TestReport } from '../model/api.ts';

export { showInTimeline } from './common.ts';

// History picture

export const hint =
  'Hover over an operation, or use the arrow keys, to see how it was ordered. Select one without a ' +
  'response to see what happened to it.';
export const nothing = 'No operations were checked.';
export const key = 'Key';
export const keyShown = 'Key shown';
export const orders = 'Partial linearizations';
export const orderShown = 'Order shown';
export const pointedAt = 'Selected operation';
export const recorded = 'Trace events for this key';
export const why = 'Why was there no response?';
export const asking = 'Collecting traces from all tabs…';
export const story = 'What happened to it';

export function counted(name: string, operations: number): string {
  return `${name}, ${plural(operations, 'operation')}`;
}

export function order(number: number): string {
  return `longest partial linearization ${number}`;
}

// Run picture

export const moment = 'Time in the run';
export const legend = 'green: succeeded · hollow: pending or failed';
export const chartHint = 'Click the chart to see the operations at that time and their linearization.';
export const faultList = 'Faults during the run';

/** Each function receives the name of the member that the fault targets. Presets keep their own names. */
export const faults: Readonly<Record<string, (member: string) => string>> = {
  hold: (member) => `Stalled link at ${member}`,
  cut: () => 'Links are cut',
  noise: () => 'Lost, duplicated or late messages',
  pause: (member) => `${member} is paused`,
  crash: (member) => `${member} has crashed`,
  restart: (member) => `${member} restarts`,
  campaign: () => 'Forced election',
  scenario: () => 'Scripted faults',
  rule: () => 'A fault rule is active',
  asleep: (member) => `${member} is asleep`,
  closed: (member) => `${member} is offline`,
  replaced: (member) => `${member === '' ? 'this tab' : member} is replaced`,
  'too-few': () => 'Too few tabs are open',
};

export function notOfTest(fault: string): string {
  return `${fault} (external)`;
}

export function lane(member: string): string {
  return `at ${member}`;
}

export function seconds(ms: number): string {
  return `${Number((ms / 1000).toPrecision(ms < 10_000 ? 2 : 3))} s`;
}

/** Screen reader text for a position of the time slider. */
export function atMoment(time: string, faultsOn: readonly string[], answering: readonly string[]): string {
  const answers = answering.length === 0 ? 'No responses' : `Responses from ${answering.join(', ')}`;
  return `${[time, ...faultsOn, answers].join('. ')}.`;
}

// Test result

export const result = 'Result';
export const save = 'Save the history';
export const history = 'Operations and their order';
export const restored = 'This test ran before the reload. Run it again to inspect or save its history.';
export const invitation = 'Tests check that the tabs behave like a single server.';
export const appLogic =
  'A linearizable history does not make an app’s logic right: two tabs that get a counter and then put the next number can issue the same ticket. Use cas for that.';
export const noBrokenGuarantee = 'No violations were found.';

export const sweep = 'Report';
export const stepThrough = 'Step through this run in a new tab';
export const repeat = 'Repeat it in a terminal';
export const noProof = 'No seed has found a bug, which is no proof.';

export const figures = 'Measurements';
/** The column headings of the measurements table. */
export const columns = ['operation', 'count', 'per second', 'median', 'p99'] as const;

export const headlines = {
  none: 'No test has run yet',
  running: 'Testing…',
  passed: 'Consistent',
  measured: 'Measured',
  inconclusive: 'Inconclusive',
  failed: 'Failed',
  cancelled: 'Cancelled',
} as const;

export function subject(title: string, algorithm: string): string {
  return `${title}, with ${algorithm}.`;
}

export function linearizable(operations: number): string {
  return `The history of ${plural(operations, 'operation')} is linearizable.`;
}

export function invariants(events: number): string {
  if (events === 0) return 'Tracing is off, so Raft’s invariants were not checked.';
  return `Raft’s invariants held across ${plural(events, 'trace event')}.`;
}

export function answered(operations: number): string {
  return `${plural(operations, 'operation')} completed.`;
}

export function correct(operations: number): string {
  return `${plural(operations, 'operation')} returned the expected result.`;
}

export function facts({ name, durationMs, seed, faults }: TestReport): string {
  const struck = Object.entries(faults).map(([kind, count]) => `${kind} ${count}`);
  return `${name}, seed ${seed}, ${formatMs(durationMs)}.${struck.length === 0 ? '' : ` Faults: ${struck.join(', ')}.`}`;
}

// Test table

export const heading = 'All tests';
export const test = 'Test';
export const runAll = 'Run all';
export const run = 'Run';
export const running = 'running';

export const titles: Readonly<Record<string, string>> = {
  simulation: 'Simulation',
  'read-after-write': 'Read-after-write',
  'competing-candidates': 'Competing candidates',
  'stale-candidate': 'A candidate with a stale log',
  'conflicting-tails': 'Conflicting logs',
  'figure-8': 'Figure 8',
  'deposed-leader': 'Read at a deposed leader',
  'new-leader': 'Read at a new leader',
  'duplicated-replies': 'Late and duplicated replies',
  'fault-tolerant-linearizability': 'Fault-tolerant linearizability',
  'eventual-consistency': 'Eventual consistency',
  'partial-write': 'A partial write',
  'concurrent-writes': 'Concurrent writes',
  durability: 'Durability',
  'state-machine': 'Fibonacci state machine',
  performance: 'Performance',
  nemesis: 'Random faults',
};

export const claims = {
  simulation: 'Thousands of simulated runs with faults. A failure repeats exactly.',
  'read-after-write': 'A completed write is visible at every member.',
  'competing-candidates': 'No member votes twice in a term (§5.2).',
  'stale-candidate': 'It cannot win without every committed entry (§5.4.1).',
  'conflicting-tails': 'A conflict removes all later entries (§5.3).',
  'figure-8': 'Entries from earlier terms are not committed by counting replicas (§5.4.2).',
  'deposed-leader': 'It does not return an overwritten value (§8).',
  'new-leader': 'It waits until it knows what is committed (§8).',
  'duplicated-replies': 'Stale messages have no effect (Figure 2).',
  'fault-tolerant-linearizability': 'No read is stale when a member is cut off.',
  'eventual-consistency': 'A member that was cut off catches up.',
  'partial-write': 'Once a read has returned it, every later read does.',
  'concurrent-writes': 'All majorities agree on which one is newer.',
  durability: 'A completed write survives a crash of all voters.',
  'state-machine': 'No transaction is lost or applied twice.',
  performance: 'Measures read and write latency.',
  nemesis: 'Concurrent clients run while members and links fail.',
} as const;

export const ends = { failed: 'failed', inconclusive: 'inconclusive', cancelled: 'cancelled' } as const;

export function operations(count: number): string {
  return plural(count, 'operation');
}

export function passed(count: number): string {
  return `passed with ${operations(count)}`;
}

/** Names the algorithms that a test is for. */
export function only(names: readonly string[]): string {
  return `${names.join(' and ')} only`;
}

export const unfit = 'does not apply';

export function needsTabs(count: number): string {
  return `Requires ${plural(count, 'open tab')}.`;
}

export function startOne(title: string, algorithm: string): string {
  return `Run ${title} with ${algorithm}`;
}

/** The accessible name of a result. `end`: how the run ended. */
export function showOne(title: string, algorithm: string, end: string): string {
  return `Show the result of ${title} with ${algorithm}: ${end}`;
}

// Tests

export const seed = 'Seed';
export const seedFormat = 'An integer, or empty for a random seed';
export const anySeed = 'random';
export const secondsLabel = 'Seconds';
export const steps = 'Steps';
export const options = 'Seed and duration';
export const aboutOptions =
  'The seed determines the random choices, but not the timing. The duration applies only to the random faults test, which then continues until every kind of fault has had an effect.';
export const elsewhere = 'Run from a terminal or Playwright';
export const command = 'Command';
export const playwright = 'Playwright test';
export const copy = 'Copy';
export const copied = 'Copied.';
export const notCopied = 'The browser blocked clipboard access. Select the text and copy it manually.';

export function copyOf(what: string): string {
  return `Copy: ${what}`;
}

export function countedSteps(count: number): string {
  return `Steps (${count})`;
}

export const runTest = 'Run test';
export const runOnceMore = 'Run again';
export const healAndRun = 'Heal all and run the test';
export const cancel = 'Cancel test';
export const cancelling = 'cancelling and healing faults';
export const progress = 'Test progress';

export function progressOf(name: string): string {
  return `Progress of ${name}`;
}

export function mayBeInTheWay(faults: readonly string[]): string {
  return `These faults may interfere with the test: ${faults.join('; ')}.`;
}
