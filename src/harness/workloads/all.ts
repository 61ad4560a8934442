import { textOf } from '../module/errors.ts';
import { register, REGISTER_METHODS } from './register.ts';
import type { Methods, Workload } from './workload.ts';

export type WorkloadName = 'register';

/** Separate from `WORKLOADS`, so that a node's worker is built without the checkers. */
export const METHODS: Readonly<Record<WorkloadName, Methods>> = { register: REGISTER_METHODS };

export const WORKLOADS: Readonly<Record<WorkloadName, Workload>> = { register };

/** Checks a module's export `workload`. */
export function workloadNamed(name: unknown = 'register'): WorkloadName {
  if (typeof name === 'string' && Object.hasOwn(METHODS, name)) return name as WorkloadName;
  throw new TypeError(
    `there is no workload "${textOf(name)}"; expected one of ${Object.keys(METHODS).join(', ')}`,
  );
}
