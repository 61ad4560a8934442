/** Validates, serializes and parses the name and arguments of an action call. */

import { overflowAsIssue, type Invocation } from '../addon.ts';
import type { Schema, SchemaResult } from '../index.ts';
import type { ActionContext, AnyActionsOptions } from './context.ts';
import { check, failed, invalid, storedError } from './errors.ts';

export type ActionFunction = AnyActionsOptions['actions'][string];

/** Validates the action name and arguments of a call or timer, and serializes the arguments. */
export function invocationOf(context: ActionContext, action: string, args: readonly unknown[]): Invocation {
  functionOf(context, action);
  const given = [...args];
  // Drop trailing `undefined` arguments, which JSON would turn into null.
  while (given.length > 0 && given.at(-1) === undefined) given.pop();
  return { action, args: jsonOf(context, `The arguments of "${action}"`, given) };
}

/** Throws `invalid` if the app has no such action. Inherited properties such as `toString` do not count. */
export function functionOf({ options }: ActionContext, action: string): ActionFunction {
  const { actions } = options;
  const found = Object.hasOwn(actions, action) ? actions[action] : undefined;
  if (found === undefined) throw failed('invalid', `There is no action "${action}".`);
  return found.bind(actions);
}

/**
 * Returns the arguments to pass after `tx`, parsed by the action's schemas if it has any. If a schema throws, the error
 * is passed to `rethrow`.
 */
export async function argumentsOf(
  { options }: ActionContext,
  { action, args }: Invocation,
  rethrow?: (thrown: unknown) => never,
): Promise<unknown[]> {
  const given = JSON.parse(args) as unknown[];
  const allSchemas: Readonly<Record<string, readonly Schema[] | undefined>> = options.args ?? {};
  const schemas = Object.hasOwn(allSchemas, action) ? allSchemas[action] : undefined;
  if (schemas === undefined) return given;
  if (given.length > schemas.length)
    throw invalid(`The arguments of "${action}"`, `expected at most ${schemas.length}`);
  const outputs: unknown[] = [];
  for (const [at, schema] of schemas.entries()) {
    const validate = async (): Promise<SchemaResult<unknown>> => schema['~standard'].validate(given[at]);
    const result = await validate().catch(overflowAsIssue).catch(rethrow);
    if (result.issues)
      throw invalid(`Argument ${at + 1} of "${action}"`, result.issues[0]?.message ?? 'invalid');
    outputs.push(result.value);
  }
  return outputs;
}

/** Serializes a value. Throws `invalid` if it would not survive a JSON round trip, or is too large to store. */
export function jsonOf({ seam }: ActionContext, subject: string, value: unknown): string {
  let json: string;
  try {
    json = seam.toJson(value);
  } catch (error) {
    throw invalid(subject, storedError(error).message);
  }
  check(subject, seam.checkText(json));
  return json;
}
