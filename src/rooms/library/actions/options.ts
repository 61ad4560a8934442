import { checkNames } from '../addon.ts';
import type { AnyActionsOptions } from './context.ts';

const OPTION_NAMES = ['version', 'actions', 'args', 'timeoutMs', 'deadlineMs', 'onTimerError'];
const MAX_DURATION_MS = 3_600_000;

/** Validates the options of `withActions` at runtime. Returns a description of the problem, or null. */
export function problemOf(options: AnyActionsOptions): string | null {
  const unknownOption = checkNames(options, OPTION_NAMES);
  if (unknownOption !== null) return unknownOption;
  const { version, actions, args = {}, timeoutMs, deadlineMs, onTimerError } = options;
  if (!Number.isSafeInteger(version) || version < 0) return 'version: expected an integer from 0';
  if (!isObject(actions)) return 'actions: expected an object';
  if (onTimerError !== undefined && !isFunction(onTimerError)) return 'onTimerError: expected a function';
  for (const [name, action] of Object.entries(actions))
    if (!isFunction(action)) return `${name}: expected a function`;
  if (!isOptionalDuration(timeoutMs) || !isOptionalDuration(deadlineMs))
    return `timeoutMs, deadlineMs: expected a number above 0, at most ${MAX_DURATION_MS}`;
  const unknownAction = checkNames(args, Object.keys(actions), 'action');
  if (unknownAction !== null) return unknownAction;
  if (!Object.values(args).every(isListOfSchemas))
    return 'args: expected a list of Standard Schemas for each action';
  return null;
}

function isObject(value: unknown): value is object {
  return Object(value) === value;
}

function isFunction(value: unknown): boolean {
  return typeof value === 'function';
}

function isOptionalDuration(ms: number | undefined): boolean {
  return ms === undefined || (Number.isFinite(ms) && ms > 0 && ms <= MAX_DURATION_MS);
}

function isListOfSchemas(list: unknown): boolean {
  return Array.isArray(list) && list.every((schema) => isObject(schema) && '~standard' in schema);
}
