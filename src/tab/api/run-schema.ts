import type { Schema, SchemaResult } from './schemas.ts';

const TOO_DEEP = { issues: [{ message: 'it is nested too deeply for its schema, or contains itself' }] };

/** Reports a recursive schema's stack overflow as a validation issue. Rethrows any other error. */
export function overflowAsIssue(error: unknown): SchemaResult<never> {
  if (isOverflow(error)) return TOO_DEEP;
  throw error;
}

/** Runs a schema. Returns null if it is asynchronous, because waiting would let later calls overtake this one. */
export function validateNow(schema: Schema, value: unknown): SchemaResult<unknown> | null {
  try {
    const result = schema['~standard'].validate(value);
    if (!('then' in result)) return result;
    result.catch(() => undefined); // The caller reports the promise itself.
  } catch (error) {
    return overflowAsIssue(error);
  }
  // Zod hides any exception in a promise, but its own method throws it.
  try {
    (schema as { safeParse?(value: unknown): unknown }).safeParse?.(value);
  } catch (error) {
    if (isOverflow(error)) return TOO_DEEP;
  }
  return null;
}

/** Engines have no common class for this error. Firefox says "too much recursion". */
function isOverflow(error: unknown): boolean {
  return error instanceof Error && /^Maximum call stack size|^too much recursion/.test(error.message);
}
