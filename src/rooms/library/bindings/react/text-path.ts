/** The paths of the string properties of `T`, such as `'address.city'`. Names below the fifth level are not checked. */
export type TextPath<T, Above extends readonly unknown[] = []> = unknown extends T
  ? string
  : T extends object
    ? Above['length'] extends 5
      ? string
      : {
          [K in keyof T & (T extends readonly unknown[] ? number : string | number)]:
            | (unknown extends T[K] ? `${K}` : [Extract<T[K], string>] extends [never] ? never : `${K}`)
            | `${K}.${TextPath<T[K], [...Above, K]>}`;
        }[keyof T & (T extends readonly unknown[] ? number : string | number)]
    : never;

/**
 * Returns the string at `path` in a key's value, or a `TypeError` if the value there is not a string. A missing or null
 * property yields an empty string.
 */
export function textAt(key: string, value: unknown, path: string | undefined): string | TypeError {
  let found = value;
  for (const name of namesOf(path)) {
    if (found !== undefined && typeof found !== 'object')
      return new TypeError(
        `useField: the path "${path}" of the key "${key}" leads through a ${typeof found}`,
      );
    found = propertyOf(found, name);
  }
  found ??= '';
  if (typeof found === 'string') return found;
  const place = path === undefined ? `the key "${key}"` : `"${path}" of the key "${key}"`;
  const remedy = typeof found === 'object' ? '; name a property with the option path' : '';
  return new TypeError(`useField: expected a string in ${place}, received ${typeof found}${remedy}`);
}

/** A copy of the value with the text at the path. It creates missing objects, and throws rather than replace other data. */
export function withText(key: string, value: unknown, path: string | undefined, text: string): unknown {
  const former = textAt(key, value, path);
  if (typeof former !== 'string') throw former;
  const copy = (parent: unknown, [name, ...below]: readonly string[]): unknown => {
    if (name === undefined) return text;
    const changed = { [name]: copy(propertyOf(parent, name), below) };
    if (!Array.isArray(parent)) return { ...(parent as object | undefined), ...changed };
    if (Object.hasOwn(parent, name)) return Object.assign(parent.slice(), changed);
    throw new TypeError(`useField: the path "${path}" of the key "${key}" names a missing array element`);
  };
  return copy(value, namesOf(path));
}

function namesOf(path: string | undefined): string[] {
  return path?.split('.') ?? [];
}

function propertyOf(parent: unknown, name: string): unknown {
  const object = Object(parent) as Record<string, unknown>;
  return Object.hasOwn(object, name) ? object[name] : undefined;
}
