/** The warnings about unknown properties. Each is logged once per schema. */
export const WARNINGS = {
  assumed:
    'A write replaced an object with a new one, which inherited the stored properties that the schema does not know. ' +
    'If it is the same object, spread the old one: `{ ...old, name }`. ' +
    'Otherwise replace the value with `room.put`, or call `tx.delete` before `tx.put`.',
  dropped:
    'A write dropped stored properties that its schema does not return. That is expected if it replaced their object, ' +
    'or if a transform migrates them. To keep them, change the old object or spread it: `{ ...old, name }`.',
  withheld:
    'A copy to a key with another schema prefix dropped the stored properties that the schema does not know, which may ' +
    'be private. If that is intended, write a `structuredClone`. If the copy needs them, as an undo step does, ' +
    'store it under the same prefix as the original. To move them and leave a stub, call `tx.delete` before you write the stub.',
  moved:
    'A write moved stored properties that the schema does not know to a key with another schema, because their object ' +
    'has left its own key. If guests must not read them, write a `structuredClone` there. ' +
    'To keep them in the source, spread the old object instead of rebuilding it.',
  lossy:
    'A write replaced stored data that its schema had changed or omitted while reading it. That is expected if a ' +
    'transform migrates the data. If a newer deploy wrote it, make the schema accept it without a fallback.',
} as const;

export type Warn = (key: string, warning: keyof typeof WARNINGS) => void;
