import { shortened, textOf } from '../module/errors.ts';
import type { WorkloadName } from '../module/module.ts';
import { counter, COUNTER_METHODS } from './counter.ts';
import { ids, IDS_METHODS } from './ids.ts';
import { log, LOG_METHODS } from './log.ts';
import { register, REGISTER_METHODS } from './register.ts';
import { set, SET_METHODS } from './set.ts';
import { transactions, TRANSACTIONS_METHODS } from './transactions.ts';
import type { Call, Method, Methods, Workload } from './workload.ts';

export type { WorkloadName };

const SHOWN_LENGTH = 80;

/** Separate from `WORKLOADS`, so that a node's worker is built without the checkers. */
export const METHODS: Readonly<Record<WorkloadName, Methods>> = {
  register: REGISTER_METHODS,
  ids: IDS_METHODS,
  set: SET_METHODS,
  counter: COUNTER_METHODS,
  log: LOG_METHODS,
  transactions: TRANSACTIONS_METHODS,
};

export const WORKLOADS: Readonly<Record<WorkloadName, Workload>> = {
  register,
  ids,
  set,
  counter,
  log,
  transactions,
};

/** Checks a module's export `workload`. */
export function workloadNamed(name: unknown = 'register'): WorkloadName {
  if (typeof name === 'string' && Object.hasOwn(METHODS, name)) return name as WorkloadName;
  throw new TypeError(
    `there is no workload "${textOf(name)}"; expected one of ${Object.keys(METHODS).join(', ')}`,
  );
}

/** Says what is wrong with a call's arguments, or returns null. */
export function checkArguments({ parameters }: Method, { f, args }: Call): string | null {
  const signature = `${f}(${Object.keys(parameters).join(', ')})`;
  const all = Object.entries(parameters);
  if (args.length !== all.length)
    return `${signature} takes ${all.length} argument${all.length === 1 ? '' : 's'}, not ${args.length}.`;
  for (const [at, [name, parameter]] of all.entries())
    if (!parameter.accepts(args[at], args))
      return `In ${signature}, ${name} must be ${parameter.shape}, not ${shown(args[at])}.`;
  return null;
}

export function isValidCall(workload: WorkloadName, call: Call): boolean {
  const [, method] = Object.entries(METHODS[workload]).find(([name]) => name === call.f) ?? [];
  return method !== undefined && checkArguments(method, call) === null;
}

/** An argument or a result of the wrong shape, as text. */
export function shown(value: unknown): string {
  return shortened(typeof value === 'string' ? JSON.stringify(value) : textOf(value), SHOWN_LENGTH);
}
