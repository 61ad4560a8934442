import { DecodeError, type Reader, type Writer } from './bytes.ts';

/** Encodes and decodes values of one type. `read` throws `DecodeError`. */
export interface Field<T> {
  write(writer: Writer, value: T): void;
  read(reader: Reader): T;
}

/** A field for each property of `T`, in the order in which they are written. */
export type Fields<T> = { readonly [K in keyof T]: Field<Exclude<T[K], undefined>> };

export function field<T>(write: Field<T>['write'], read: Field<T>['read']): Field<T> {
  return { write, read };
}

export const integer = field<number>(
  (writer, value) => writer.integer(value),
  (reader) => reader.integer(),
);

export const bool = field<boolean>(
  (writer, value) => writer.bool(value),
  (reader) => reader.bool(),
);

export function bytes(maxBytes: number): Field<Uint8Array> {
  return field<Uint8Array>(
    (writer, value) => writer.bytes(value),
    (reader) => reader.bytes(maxBytes),
  );
}

export function text(maxBytes: number): Field<string> {
  return field<string>(
    (writer, value) => writer.text(value),
    (reader) => reader.text(maxBytes),
  );
}

/** A field with a fixed value, which occupies no bytes. */
export function constant<const T>(value: T): Field<T> {
  return field<T>(
    () => undefined,
    () => value,
  );
}

export function nullable<T>(inner: Field<T>): Field<T | null> {
  return field<T | null>(
    (writer, value) => {
      writer.bool(value !== null);
      if (value !== null) inner.write(writer, value);
    },
    (reader) => (reader.bool() ? inner.read(reader) : null),
  );
}

export function list<T>(item: Field<T>, maxLength: number): Field<readonly T[]> {
  return field<readonly T[]>(
    (writer, values) => {
      writer.integer(values.length);
      for (const value of values) item.write(writer, value);
    },
    (reader) => {
      const values: T[] = [];
      for (let left = reader.count(maxLength); left > 0; left -= 1) values.push(item.read(reader));
      return values;
    },
  );
}

/** A field for one of several strings, encoded in one byte as its index in `choices`. */
export function choice<const T extends string>(choices: readonly T[]): Field<T> {
  return field<T>(
    (writer, value) => writer.byte(choices.indexOf(value)),
    (reader) => {
      const position = reader.byte();
      const value = choices[position];
      if (value === undefined) throw new DecodeError(`${position} is none of ${choices.join(', ')}`);
      return value;
    },
  );
}

export function record<T>(fields: Fields<T>): Field<T> {
  const entries = Object.entries(fields) as [keyof T, Field<T[keyof T]>][];
  return field<T>(
    (writer, value) => {
      for (const [name, each] of entries) each.write(writer, value[name]);
    },
    (reader) => {
      const value = {} as T;
      for (const [name, each] of entries) value[name] = each.read(reader);
      return value;
    },
  );
}

/** A field for a tagged union, encoded as the index of the variant in `forms`, followed by the value. */
export function variant<T, F extends string>(
  formOf: (value: T) => NoInfer<F>,
  forms: Record<F, Field<T>>,
): Field<T> {
  const name = choice(Object.keys(forms) as F[]);
  return field<T>(
    (writer, value) => {
      const form = formOf(value);
      name.write(writer, form);
      forms[form].write(writer, value);
    },
    (reader) => forms[name.read(reader)].read(reader),
  );
}
