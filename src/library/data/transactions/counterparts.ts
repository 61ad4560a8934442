/** Finds which object of a written value is the new version of which object of the value that was read. */

/** An object or an array. */
export type Container = Record<string, unknown>;

/** An object or an array within a value. */
export interface Part {
  /** As the schema has parsed it, after a round trip through the codec. */
  readonly parsed: Container;
  /** What the schema was given in the same place: the stored object, or the one that the app wrote. */
  readonly input: unknown;
  readonly path: string;
  readonly children: Map<string, Part>;
}

interface Counterparts {
  /** For each written part, the part that was read. */
  readonly pairs: Map<Part, Part>;
  /** The written parts that only an array index identifies. Each may be a replacement rather than an edit. */
  readonly guesses: Set<Part>;
}

export function isContainer(value: unknown): value is Container {
  return Array.isArray(value) || Object.prototype.toString.call(value) === '[object Object]';
}

/** Lists the parts of a value, parents first. It does not recurse, because a value may have thousands of levels. */
export function partsOf(parsed: unknown, input?: unknown): Part[] {
  const parts = new Map<Container, Part>();
  if (isContainer(parsed)) parts.set(parsed, { parsed, input, path: '', children: new Map() });
  for (const parent of parts.values()) {
    const inputs = hasSameShape(parent.parsed, parent.input) ? parent.input : {};
    for (const [name, value] of Object.entries(parent.parsed)) {
      if (!isContainer(value) || parts.has(value)) continue;
      const path = parent.path + JSON.stringify(name);
      const child = { parsed: value, input: inputs[name], path, children: new Map() };
      parent.children.set(name, child);
      parts.set(value, child);
    }
  }
  return [...parts.values()];
}

/** False: a transform has changed the type, or has shifted the elements. */
export function hasSameShape(parsed: Container, input: unknown): input is Container {
  if (!Array.isArray(parsed)) return isContainer(input) && !Array.isArray(input);
  return Array.isArray(input) && input.length === parsed.length;
}

/**
 * Pairs the parts of two values. The evidence, from strongest to weakest: the app wrote the very object that it read, the
 * `id` is the same, or the place is the same. `readPaths` has the path of each object that the app was given.
 */
export function findCounterparts(
  read: readonly Part[],
  written: readonly Part[],
  readPaths: WeakMap<object, string>,
): Counterparts {
  const found: Counterparts = { pairs: new Map(), guesses: new Set() };
  const { pairs } = found;
  const byPath = uniqueBy(read, ({ path }) => path);
  const byEntity = uniqueBy(read, entityOf);
  for (const part of written) {
    const same = byPath.get(part.path === '' ? '' : readPaths.get(part.input as object));
    if (same !== undefined && (part.path === '' || isParsedFromInput(part))) pairs.set(part, same);
  }
  for (const part of written) {
    const former = pairs.get(part) ?? byEntity.get(entityOf(part));
    if (former === undefined) continue;
    pairs.set(part, former);
    if (Array.isArray(part.parsed)) pairElements(former, part, found);
    else pairByPlace(former, part, found);
  }
  return found;
}

/** A transform that sorts an array separates its elements from their inputs. */
function isParsedFromInput({ parsed, input }: Part): boolean {
  return Object.keys(parsed).every((name) => textOf(parsed[name]) === textOf((input as Container)[name]));
}

function pairByPlace(read: Part, written: Part, { pairs, guesses }: Counterparts): void {
  for (const [name, child] of written.children) {
    const former = read.children.get(name);
    if (former === undefined || pairs.has(child) || idOf(former) !== idOf(child)) continue;
    pairs.set(child, former);
    const isChangedElement = Array.isArray(written.parsed) && contentOf(child) !== contentOf(former);
    if (isChangedElement || guesses.has(written)) guesses.add(child);
  }
}

function pairElements(read: Part, written: Part, found: Counterparts): void {
  const { pairs } = found;
  const elements = [...written.children.values()];
  const byId = uniqueBy(read.children.values(), idOf);
  for (const element of elements) {
    const former = pairs.get(element) ?? byId.get(idOf(element));
    if (former !== undefined) pairs.set(element, former);
  }
  const taken = new Set(elements.map((element) => pairs.get(element)));
  const free = [...read.children.values()].filter((element) => !taken.has(element));
  const isSameLength = read.children.size === elements.length;
  const hasMoved = ([index, element]: [string, Part]): boolean => {
    const here = read.children.get(index);
    return pairs.has(element) ? pairs.get(element) !== here : resemblesAnother(element, here, free);
  };
  if (isSameLength && ![...written.children].some(hasMoved)) {
    pairByPlace(read, written, found);
    return;
  }
  const byContent = uniqueBy(free, contentOf);
  const unpaired = elements.filter((element) => !pairs.has(element));
  // Adding 1 to each of the scores 1, 2 and 3 looks like a shift. So content counts here only for a pure reordering.
  if (isSameLength && !unpaired.every((element) => byContent.has(contentOf(element)))) return;
  for (const [content, element] of uniqueBy(unpaired, contentOf)) {
    const former = byContent.get(content);
    if (former !== undefined && element !== undefined) pairs.set(element, former);
  }
}

/** Whether the element shares more properties with one of `others` than with the element that had its index. */
function resemblesAnother(element: Part, here: Part | undefined, others: readonly Part[]): boolean {
  if (here === undefined) return true;
  const own = propertiesOf(element);
  const sharedWith = (other: Part): number => [...propertiesOf(other)].filter((each) => own.has(each)).length;
  const shared = sharedWith(here);
  return shared < own.size && others.some((other) => sharedWith(other) > shared);
}

const properties = new WeakMap<Part, ReadonlySet<string>>();

function propertiesOf(part: Part): ReadonlySet<string> {
  const known = properties.get(part) ?? new Set(Object.entries(part.parsed).map(textOf));
  properties.set(part, known);
  return known;
}

export function idOf({ parsed: { id } }: Part): string | undefined {
  return typeof id === 'string' || typeof id === 'number' ? String(id) : undefined;
}

/** Identifies an object that has moved to another parent. Objects of different types may share an id. */
function entityOf(part: Part): string | undefined {
  const id = idOf(part);
  return id === undefined ? undefined : textOf([id, Object.keys(part.parsed)]);
}

function contentOf({ parsed }: Part): string {
  return textOf(parsed);
}

/** An app's own codec may support bigints. */
function textOf(value: unknown): string {
  return JSON.stringify(value, (_, each: unknown) => (typeof each === 'bigint' ? `${each}n` : each));
}

/** Indexes parts. A key that several parts share leads to none of them. */
function uniqueBy(
  parts: Iterable<Part>,
  keyOf: (part: Part) => string | undefined,
): Map<string | undefined, Part | undefined> {
  const index = new Map<string | undefined, Part | undefined>();
  for (const part of parts) {
    const key = keyOf(part);
    if (key !== undefined) index.set(key, index.has(key) ? undefined : part);
  }
  return index;
}
