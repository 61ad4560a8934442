/**
 * Seeded edits of a document whose objects have a property, `secret`, that the schemas do not know. Running an edit on
 * the complete data gives the right result, because JavaScript then carries each secret as the programmer intended.
 */

import { z } from 'zod';
import { createRandom, nextInteger, type Random } from '../../src/core/common/random.ts';

const Row = z.object({ id: z.number().optional(), text: z.string(), n: z.number() });
export const Doc = z.object({
  title: z.string(),
  note: z.string().optional(),
  owner: z.object({ name: z.string() }),
  rows: z.array(Row),
});
const Part = z.union([Doc, Doc.pick({ title: true, owner: true }), Row]);

export type Row = z.infer<typeof Row> & { secret?: number };
export type Doc = Omit<z.infer<typeof Doc>, 'rows'> & { rows: Row[]; secret?: number };

export const SOURCE = 'private/doc';
/** `private/copy` has the source's schema, `public/copy` has another one, and `plain` has none. */
export const TARGETS = ['private/copy', 'public/copy', 'plain'] as const;
export const SCHEMAS = { 'private/': Part, 'public/': Part, undo: z.record(z.string(), z.string()) };

export const STEPS = {
  mutate(doc: Doc, at: number): Doc {
    doc.title += '!';
    doc.owner.name += at % 2 === 0 ? '!' : '';
    const row = doc.rows[at];
    if (row !== undefined) row.n += 1;
    return doc;
  },
  spread: (doc: Doc, at: number): Doc => ({
    ...doc,
    owner: { ...doc.owner },
    rows: doc.rows.map((row, index) => (index === at ? { ...row, n: row.n + 1 } : row)),
  }),
  rest: (doc: Doc): Doc => withoutNote(doc),
  clone: (doc: Doc): Doc => structuredClone(doc),
  parse: (doc: Doc, _: number, isComplete: boolean): Doc =>
    isComplete ? structuredClone(doc) : Doc.parse(doc),
  sort: (doc: Doc): Doc => ({ ...doc, rows: doc.rows.toSorted((a, b) => a.text.localeCompare(b.text)) }),
  filter: (doc: Doc, at: number): Doc => ({ ...doc, rows: doc.rows.filter((_, index) => index !== at) }),
  append: (doc: Doc, at: number): Doc => ({ ...doc, rows: [...doc.rows, { text: `new ${at}`, n: 0 }] }),
};

/** What goes to the other key. */
const PARTS = {
  whole: (doc: Doc): object => ({ ...doc }),
  named: (doc: Doc): object => ({ title: doc.title, owner: doc.owner }),
  rest: (doc: Doc): object => withoutNote(doc),
  clones: (doc: Doc): object => ({ ...doc, ...structuredClone({ owner: doc.owner, rows: doc.rows }) }),
  row: (doc: Doc): object | undefined => doc.rows[0],
};

export interface Edit {
  readonly stored: Doc;
  readonly steps: readonly (readonly [name: keyof typeof STEPS, at: number])[];
  /** A copy or a move to another key, which follows the first `after` steps. */
  readonly transfer: {
    readonly part: keyof typeof PARTS;
    readonly target: (typeof TARGETS)[number];
    readonly isMove: boolean;
    readonly after: number;
  } | null;
}

export interface Writer {
  put(key: string, value: object): void;
  delete(key: string): void;
}

export function editOf(seed: number): Edit {
  const random = createRandom(seed);
  const below = (limit: number): number => nextInteger(random, 0, limit - 1);
  const pick = <T>(choices: readonly T[]): T => choices[below(choices.length)] as T;
  const names = Object.keys(STEPS) as (keyof typeof STEPS)[];
  const steps = Array.from({ length: 1 + below(3) }, () => [pick(names), below(3)] as const);
  const transfer = {
    part: pick(Object.keys(PARTS) as (keyof typeof PARTS)[]),
    target: pick(TARGETS),
    isMove: below(2) === 0,
    after: below(steps.length + 1),
  };
  return { stored: documentOf(random), steps, transfer: below(2) === 0 ? null : transfer };
}

/** Runs the edit on `read`, which has the secrets if `isComplete` is true. */
export function runEdit({ steps, transfer }: Edit, read: Doc, tx: Writer, isComplete = false): void {
  const apply = (doc: Doc, some: Edit['steps']): Doc =>
    some.reduce((last, [name, at]) => STEPS[name](last, at, isComplete), doc);
  let doc = apply(read, steps.slice(0, transfer?.after));
  if (transfer !== null) {
    const part = PARTS[transfer.part](doc);
    if (part !== undefined) tx.put(transfer.target, part);
    if (transfer.isMove && transfer.part !== 'row') {
      tx.delete(SOURCE);
      return;
    }
    doc = apply(transfer.isMove ? STEPS.filter(doc, 0) : doc, steps.slice(transfer.after));
  }
  tx.put(SOURCE, doc);
}

/** The values that the edit writes if it runs on the complete data. */
export function completeResultOf(edit: Edit): Record<string, object> {
  const values: Record<string, object> = {};
  const put = (key: string, value: object): void => void (values[key] = structuredClone(value));
  runEdit(edit, structuredClone(edit.stored), { put, delete: () => undefined }, true);
  return values;
}

/** The values that the edit should store. What it copies or redacts under another schema has no secrets. */
export function rightResultOf(edit: Edit): Record<string, object> {
  const { transfer, stored } = edit;
  const isRedacted = transfer?.part === 'named' || (transfer?.part === 'rest' && stored.note !== undefined);
  const values = completeResultOf(edit);
  const written = transfer === null ? undefined : values[transfer.target];
  if (transfer === null || written === undefined || transfer.target === 'private/copy') return values;
  // A later step may remove the row that was copied, which makes the copy a move.
  const isLeftBehind = (row: Row): boolean => row.secret === (written as Row).secret;
  const isCopy = transfer.part === 'row' ? (values[SOURCE] as Doc).rows.some(isLeftBehind) : !transfer.isMove;
  return isCopy || isRedacted ? { ...values, [transfer.target]: withoutSecrets(written) } : values;
}

export function withoutSecrets<T>(value: T): T {
  if (value === undefined) return value;
  return JSON.parse(
    JSON.stringify(value, (name, each: unknown) => (name === 'secret' ? undefined : each)),
  ) as T;
}

function withoutNote(doc: Doc): Doc {
  const { note, ...rest } = doc;
  return note === undefined ? { ...doc } : rest;
}

/** Contents repeat, and some objects have no secret. */
export function documentOf(random: Random, firstSecret = 0): Doc {
  const below = (limit: number): number => nextInteger(random, 0, limit - 1);
  let secrets = firstSecret;
  const secret = (): object => (below(5) === 0 ? {} : { secret: (secrets += 1) });
  const hasIds = below(3) === 0;
  const rows = Array.from({ length: 1 + below(4) }, (_, id) => ({
    ...(hasIds && { id }),
    text: 'abcd'.charAt(below(4)),
    n: below(2),
    ...secret(),
  }));
  const note = below(2) === 0 && { note: 'note' };
  return { title: 'title', ...note, owner: { name: 'name', ...secret() }, rows, ...secret() };
}
