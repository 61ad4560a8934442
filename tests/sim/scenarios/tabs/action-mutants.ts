import { ActionCaller } from '../../../../src/rooms/library/actions/caller/caller.ts';
import type { ActionContext } from '../../../../src/rooms/library/actions/context.ts';
import type { Clock } from '../../../../src/shared/base/clock.ts';
import { EXECUTOR_KEY, RECEIPTS_PREFIX } from '../../../../src/rooms/library/addon.ts';
import { TIMERS_PREFIX } from '../../../../src/rooms/library/actions/stored-state.ts';
import { BatchNumbers } from '../../../../src/rooms/library/actions/executor/batch-numbers.ts';
import { CallSchedule } from '../../../../src/rooms/library/actions/executor/schedule.ts';
import { TimerFailureReporter } from '../../../../src/rooms/library/actions/executor/timer-failures.ts';
import { Claims } from '../../../../src/tab/data/calls/claims.ts';
import { ReadSet } from '../../../../src/rooms/library/data/transactions/read-set.ts';
import { SharedData } from '../../../../src/tab/data/writes/shared-data.ts';
import { SharedClock } from '../../../../src/rooms/library/topics/shared-clock.ts';
import { Draft } from '../../../../src/core/kv/draft.ts';
import type { Instruction } from '../../../../src/core/kv/instruction.ts';
import { patch, type TabMutant } from './patch.ts';

/** The transactions whose executor has been replaced. */
const deposed = new WeakSet<Draft>();

function roundedDown(instruction: Instruction): Instruction {
  if (instruction.op !== 'SET' || instruction.val === null || !instruction.key.startsWith(TIMERS_PREFIX))
    return instruction;
  const timer = JSON.parse(instruction.val) as { readonly at: number };
  return { ...instruction, val: JSON.stringify({ ...timer, at: timer.at - (timer.at % 100) }) };
}

/** Resets `collected` in a new executor's record, so that it forgets which receipts earlier executors deleted. */
function withoutDeletions(instruction: Instruction): Instruction {
  if (instruction.op !== 'SET' || instruction.val === null || instruction.key !== EXECUTOR_KEY)
    return instruction;
  return {
    ...instruction,
    val: JSON.stringify({ ...(JSON.parse(instruction.val) as object), collected: 0 }),
  };
}

const isDeletion = (instruction: Instruction): boolean =>
  instruction.op === 'SET' && instruction.val === null;

/** Bugs in actions, and in the clock and the claims below them. */
export const ACTION_MUTANTS: readonly TabMutant[] = [
  {
    name: 'action-repeated',
    breaks: 'an action takes effect at most once',
    bug: 'the executor ignores the receipts, so a call runs again until its caller has seen the result',
    patchTabs: patch(ReadSet.prototype, 'item', (item) => async (key) => {
      const found = await item(key);
      return key.startsWith(RECEIPTS_PREFIX) ? undefined : found;
    }),
  },
  {
    name: 'takeover-forgets-receipts',
    breaks: 'each executor knows which receipts were deleted',
    bug: 'a takeover that deletes no receipt forgets which ones were deleted before',
    patchTabs: patch(
      SharedData.prototype,
      'commit',
      (commit) =>
        (instructions, ...rest) =>
          commit(instructions.some(isDeletion) ? instructions : instructions.map(withoutDeletions), ...rest),
    ),
  },
  {
    name: 'timer-early',
    breaks: 'a timer never fires early',
    bug: 'the time of a timer is rounded down to a tenth of a second',
    patchTabs: patch(
      SharedData.prototype,
      'commit',
      (commit) =>
        (instructions, ...rest) =>
          commit(instructions.map(roundedDown), ...rest),
    ),
  },
  {
    name: 'two-executors',
    breaks: 'only the executor commits actions',
    bug: 'an executor that was replaced commits without its conditions',
    patchTabs: patch(Draft.prototype, 'add', (add, draft) => (instruction) => {
      const rejection = add(instruction);
      if (rejection?.key === EXECUTOR_KEY) deposed.add(draft);
      return deposed.has(draft) ? null : rejection;
    }),
  },
  {
    name: 'range-misses-new-key',
    breaks: 'actions and transactions are linearizable',
    bug: 'the conditions of a range cover only the keys that were found',
    patchTabs: patch(ReadSet.prototype, 'range', (range, reads) => async (wanted) => {
      const items = await range(wanted);
      const others = reads.conditions.splice(0).filter(({ op }) => op !== 'ASSERT_RANGE');
      reads.conditions.push(...others);
      for (const { key, revision } of items)
        if (revision > 0) reads.conditions.push({ op: 'ASSERT_REVISION', key, revision });
      return items;
    }),
  },
  {
    name: 'prediction-outlives-commit',
    breaks: 'a view shows each action once, and keeps it',
    bug: 'a tab reads its receipt later than the writes of its actions',
    patchTabs: patch(ActionCaller.prototype, 'review', (review, caller) => () => {
      (Reflect.get(caller, 'context') as ActionContext).seam.clock.after(1, review);
    }),
  },
  {
    name: 'clock-steps-back',
    breaks: 'the time never runs backwards',
    bug: 'the cluster time jumps with each correction',
    patchTabs: patch(SharedClock.prototype, 'now', (_, clock) => () => Math.floor(clock.estimate())),
  },
  {
    name: 'clock-of-own-date',
    breaks: 'the time passes as it does outside',
    bug: 'a reloaded tab initializes the cluster time from its device’s clock',
    patchTabs: patch(SharedClock.prototype, 'set', (set) => () => set(0)),
  },
  {
    name: 'clock-timers-pile-up',
    breaks: 'everything comes back after the faults',
    bug: 'a request for the time starts a timer for the next one, and does not cancel the running timer',
    patchTabs: patch(SharedClock.prototype, 'ask', (ask, sharedClock) => () => {
      const { clock } = Reflect.get(sharedClock, 'deps') as { readonly clock: Clock };
      clock.after(20_000, ask);
      ask();
    }),
  },
  {
    name: 'numbers-before-commit',
    breaks: 'an entry has the numbers that the log gives it',
    bug: 'an action reads the version of an uncommitted write',
    patchTabs: patch(BatchNumbers.prototype, 'onNumber', () => () => undefined),
  },
  {
    name: 'calls-before-timers',
    breaks: 'a timer goes before the calls that come after it',
    bug: 'a timer waits for all calls, including those that arrived after it was due',
    patchTabs: patch(CallSchedule.prototype, 'next', (next) => (_, skipped) => next(null, skipped)),
  },
  {
    name: 'timer-fails-in-silence',
    breaks: 'each open tab learns once of a timer that fails',
    bug: 'no tab reports a timer whose action has thrown',
    patchTabs: patch(TimerFailureReporter.prototype, 'review', () => () => undefined),
  },
  {
    name: 'claims-ignored',
    breaks: 'an update does not starve',
    bug: 'plain writes do not wait for a transaction that has lost a conflict',
    patchTabs: patch(Claims.prototype, 'holding', () => () => null),
  },
];
