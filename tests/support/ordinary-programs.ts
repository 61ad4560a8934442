/**
 * Seeded programs that edit several keys in one or more callbacks: undo, moves, swaps, copies and merges. As in
 * `ordinary-edits.ts`, running a program on the complete data gives the right result.
 */

import { z } from 'zod';
import { createRandom, nextInteger } from '../../src/core/common/random.ts';
import { Doc, documentOf, STEPS, withoutSecrets } from './ordinary-edits.ts';

const Note = Doc.partial().extend({ id: z.number().optional(), movedTo: z.string().optional() });
type Note = Doc & { id?: number };

/** All prefixes have the same schema. Guests can read only `public/`. */
export const schemasOf = (root: string) =>
  Object.fromEntries(['todo/', 'done/', 'undo/', 'public/'].map((prefix) => [root + prefix, Note]));

export interface Store {
  get(key: string): Promise<{ readonly value: unknown } | null>;
  entries(range: { prefix: string }): Promise<readonly { readonly key: string; readonly value: unknown }[]>;
  put(key: string, value: object): void;
  delete(key: string): void;
}

/** A part of a callback. If it edits only one key, it can also run as an `update`. */
export interface Operation {
  readonly name: string;
  /** Counts the operations of one edit from 0. An undo, for example, saves in phase 0 and restores in phase 1. */
  readonly phase: number;
  readonly step: keyof typeof STEPS;
  readonly run: (tx: Store) => Promise<void>;
  readonly update?: { readonly key: string; readonly change: (note: Note) => Note };
}

export interface Program {
  readonly root: string;
  readonly stored: Record<string, Note>;
  /** The operations of each callback. Later operations read the writes of earlier ones. */
  readonly callbacks: readonly (readonly Operation[])[];
  readonly via: 'transaction' | 'action' | 'update';
}

interface Choices {
  readonly root: string;
  /** Two keys under `todo/`, and one under `done/`, that have values. */
  readonly key: string;
  readonly sibling: string;
  readonly foreign: string;
  /** A name that no key has yet. */
  readonly fresh: string;
  readonly step: keyof typeof STEPS;
  readonly at: number;
  readonly isSpread: boolean;
}

const read = async (tx: Store, key: string): Promise<Note> => (await tx.get(key))?.value as Note;
const passed = (note: Note, { isSpread }: Choices): Note => (isSpread ? { ...note } : note);
const changed = (note: Note, { step, at }: Choices): Note =>
  STEPS[step === 'parse' ? 'clone' : step](note, at);

async function swap(tx: Store, choices: Choices, other: string): Promise<void> {
  const notes = await Promise.all([read(tx, choices.key), read(tx, other)]);
  tx.put(other, passed(notes[0], choices));
  tx.put(choices.key, passed(notes[1], choices));
}

async function saveAndEdit(tx: Store, choices: Choices): Promise<void> {
  const note = await read(tx, choices.key);
  tx.put(`${choices.root}undo/1`, note);
  tx.put(choices.key, changed(note, choices));
}

async function undo(tx: Store, choices: Choices): Promise<void> {
  tx.put(choices.key, passed(await read(tx, `${choices.root}undo/1`), choices));
  tx.delete(`${choices.root}undo/1`);
}

type Phase = (tx: Store, choices: Choices) => Promise<void>;

/** These leave a value in `key`, so that others can follow. Each phase may run in a callback of its own. */
const EDITS: Record<string, readonly Phase[]> = {
  edit: [async (tx, choices) => tx.put(choices.key, changed(await read(tx, choices.key), choices))],
  undo: [saveAndEdit, (tx, choices) => tx.get(choices.key).then(() => undo(tx, choices))],
  'undo without reading the key': [saveAndEdit, undo],
  'undo of a deletion': [
    async (tx, { key, root }) => {
      tx.put(`${root}undo/1`, await read(tx, key));
      tx.delete(key);
    },
    undo,
  ],
  swap: [(tx, choices) => swap(tx, choices, choices.sibling)],
  'swap across prefixes': [(tx, choices) => swap(tx, choices, choices.foreign)],
  copy: [
    async (tx, choices) =>
      tx.put(`${choices.root}todo/${choices.fresh}`, passed(await read(tx, choices.key), choices)),
  ],
  publish: [
    async (tx, choices) => {
      const target = `${choices.root}public/1`;
      const note = await read(tx, choices.key);
      tx.put(target, choices.isSpread ? { ...(await read(tx, target)), ...note } : note);
    },
  ],
  merge: [
    async (tx, { key, sibling }) => tx.put(key, { ...(await read(tx, key)), ...(await read(tx, sibling)) }),
  ],
};

function moveTo(prefix: string, remove: (tx: Store, key: string, note: Note) => void): Phase {
  return async (tx, choices) => {
    const note = await read(tx, choices.key);
    tx.put(choices.root + prefix + choices.fresh, passed(note, choices));
    remove(tx, choices.key, note);
  };
}

/** These remove the value from `key`, so they come last. */
const MOVES: Record<string, readonly Phase[]> = {
  rename: [moveTo('todo/', (tx, key) => tx.delete(key))],
  move: [moveTo('done/', (tx, key) => tx.delete(key))],
  'move that leaves a stub': [moveTo('done/', (tx, key, { id }) => tx.put(key, { id, movedTo: 'done/' }))],
  'move that deletes before its read has resolved': [
    async (tx, choices) => {
      const taken =
        choices.at === 0 ? tx.entries({ prefix: choices.key }).then(([first]) => first) : tx.get(choices.key);
      tx.delete(choices.key);
      tx.put(`${choices.root}done/${choices.fresh}`, passed((await taken)?.value as Note, choices));
    },
  ],
  'move and edit': [
    moveTo('done/', (tx, key) => tx.delete(key)),
    async (tx, choices) => {
      const key = `${choices.root}done/${choices.fresh}`;
      tx.put(key, changed(await read(tx, key), choices));
    },
  ],
  'move over another value': [
    async (tx, choices) => {
      await tx.get(choices.foreign);
      tx.put(choices.foreign, passed(await read(tx, choices.key), choices));
      tx.delete(choices.key);
    },
  ],
  'merge across prefixes': [
    async (tx, { key, foreign }) => {
      tx.put(foreign, { ...(await read(tx, foreign)), ...(await read(tx, key)) });
      tx.delete(key);
    },
  ],
};

export function programOf(seed: number): Program {
  const random = createRandom(seed);
  const below = (limit: number): number => nextInteger(random, 0, limit - 1);
  const pick = <T>(choices: readonly T[]): T => choices[below(choices.length)] as T;
  const root = `${seed}/`;
  const keys = [`${root}todo/1`, `${root}todo/2`, `${root}done/1`] as const;
  const hasIds = below(2) === 0;
  const noteOf = (id: number): Note => ({
    ...(hasIds && { id }),
    ...documentOf(random, 100 * id),
    title: `title ${id}`,
  });
  const stored = Object.fromEntries(keys.map((key, id) => [key, noteOf(id)]));
  const edits = Array.from({ length: below(3) }, () => pick(Object.entries(EDITS)));
  const last = pick(Object.entries(below(2) === 0 ? EDITS : MOVES));
  const callbacks: Operation[][] = [];
  for (const [index, [name, phases]] of [...edits, last].entries()) {
    const [key, sibling, foreign] = keys;
    const step = pick(Object.keys(STEPS) as (keyof typeof STEPS)[]);
    const choices = {
      root,
      key,
      sibling,
      foreign,
      fresh: `new${index}`,
      step,
      at: below(3),
      isSpread: below(2) === 0,
    };
    for (const [phase, run] of phases.entries()) {
      if (callbacks.length === 0 || below(2) === 0) callbacks.push([]);
      callbacks.at(-1)?.push({
        name,
        phase,
        step,
        run: (tx) => run(tx, choices),
        ...(name === 'edit' && { update: { key, change: (note: Note) => changed(note, choices) } }),
      });
    }
  }
  return { root, stored, callbacks, via: pick(['transaction', 'action', 'update']) };
}

/** Runs the program on the complete data, and returns what it should store. Published values have no secrets. */
export async function rightValuesOf({ stored, callbacks }: Program): Promise<Record<string, unknown>> {
  const values = new Map<string, object>(Object.entries(stored));
  const entryOf = (key: string) => ({ key, value: structuredClone(values.get(key)) });
  const store: Store = {
    get: (key) => Promise.resolve(values.has(key) ? entryOf(key) : null),
    entries: ({ prefix }) =>
      Promise.resolve([...values.keys()].filter((key) => key.startsWith(prefix)).map(entryOf)),
    put: (key, value) =>
      void values.set(key, key.includes('public/') ? withoutSecrets(value) : structuredClone(value)),
    delete: (key) => void values.delete(key),
  };
  for (const { run } of callbacks.flat()) await run(store);
  return Object.fromEntries(values);
}
