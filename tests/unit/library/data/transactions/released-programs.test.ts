import { beforeAll, describe, expect, it } from 'vitest';
import { withActions } from '../../../../../src/library/actions/index.ts';
import type { Cluster, LogEvent } from '../../../../../src/library/index.ts';
import { withoutSecrets } from '../../../../support/ordinary-edits.ts';
import {
  programOf,
  rightValuesOf,
  schemasOf,
  type Operation,
  type Program,
  type Store,
} from '../../../../support/ordinary-programs.ts';
import { hasReleases } from '../../../../support/release-sources.ts';
import { loadRelease, ReleaseTab, type ReleaseCode } from '../../../../support/release-tabs.ts';
import { inTabs } from '../../../../support/sim-tabs.ts';

const SEEDS = Number(process.env['EDIT_SEEDS'] ?? 300);
const BATCH = 50;

interface Result {
  readonly values: Record<string, unknown>;
  /** The secret of each object, by its path. */
  readonly secrets: Map<string, unknown>;
  readonly hasWarned: boolean;
}

const programs = Array.from({ length: SEEDS }, (_, seed) => programOf(seed));

function secretsOf(values: object, path = '', found = new Map<string, unknown>()): Map<string, unknown> {
  for (const [name, child] of Object.entries(values) as [string, { secret?: unknown } | null][]) {
    if (typeof child !== 'object' || child === null) continue;
    found.set(path + name, child.secret);
    secretsOf(child, `${path}${name}.`, found);
  }
  return found;
}

async function runCallback(tx: unknown, seed: number, index: number): Promise<void> {
  for (const { run } of programs[seed]?.callbacks[index] ?? []) await run(tx as Store);
}

/** A tab without schemas stores each program's values, and a follower of the build runs the program. */
async function resultsOf(release?: ReleaseCode): Promise<Result[]> {
  const results: Result[] = [];
  while (results.length < SEEDS)
    await inTabs(async (tabs) => {
      const batch = programs.slice(results.length, results.length + BATCH);
      let hasWarned = false;
      const logger = ({ level, type }: LogEvent) => (hasWarned ||= level === 'warn' && type === 'notice');
      const options = { app: 'test', signaling: '/signaling', codec: 'json', logger } as const;
      const newer = (await tabs.openTab().openCluster(options)) as unknown as Cluster<object>;
      const tab = release === undefined ? tabs.openTab() : new ReleaseTab(release, tabs);
      // A schema warns only once, so each program has its own prefixes.
      const schemas = Object.fromEntries(batch.flatMap(({ root }) => Object.entries(schemasOf(root))));
      const { invitation } = newer;
      const room = (await tab.openCluster({ ...options, invitation, schemas })) as unknown as Cluster<object>;
      const actions = (release?.withActions ?? withActions)(room, { version: 1, actions: { runCallback } });
      for (const { root, stored, callbacks, via } of batch) {
        const seed = results.length;
        await newer.transact({ then: Object.entries(stored).map(([put, value]) => ({ put, value })) });
        await room.get(root);
        hasWarned = false;
        for (const [index, operations] of callbacks.entries()) {
          const update = via === 'update' && operations.length === 1 ? operations[0]?.update : undefined;
          if (update !== undefined) await room.update(update.key, (note) => update.change(note as never));
          else if (via === 'action') await actions.run('runCallback', seed, index);
          else await room.runTransaction((tx) => runCallback(tx, seed, index));
        }
        const entries = await newer.entries({ prefix: root });
        const values = Object.fromEntries(entries.map(({ key, value }) => [key, value]));
        results.push({ values, secrets: secretsOf(values), hasWarned });
      }
    })();
  return results;
}

/** An object whose secret a build has got wrong. */
interface Mistake {
  readonly seed: number;
  readonly program: Program;
  readonly path: string;
  readonly kind: 'leak' | 'loss' | 'mix-up';
  readonly hasWarned: boolean;
}

const textOf = ({ seed, program, path, kind }: Mistake): string =>
  `seed ${seed}: ${kind} at ${path} in ${program.callbacks.map((each) => each.map(({ name, step }) => `${name}/${step}`).join(', ')).join(' | ')}`;

const isMove = ({ name }: Operation): boolean => /move|across|deletion/.test(name);
const hasCallback = ({ program }: Mistake, test: (operations: readonly Operation[]) => boolean): boolean =>
  program.callbacks.some(test);
/** The undo operations that restore what an earlier callback has saved. */
const lateUndosOf = ({ program }: Mistake): Operation[] =>
  program.callbacks.flatMap(([first]) =>
    first?.phase === 1 && first.name.startsWith('undo') ? [first] : [],
  );

/**
 * In each of these cases, a callback looks exactly like one that publishes private data, so keeping the properties
 * would be the leak. docs/decisions/views.md lists them.
 */
const LOOKS_LIKE_PUBLISHING: Record<string, (mistake: Mistake) => boolean> = {
  'an undo that does not read the key that it overwrites': (mistake) =>
    lateUndosOf(mistake).some(({ name }) => name === 'undo without reading the key'),
  'an undo that restores a removed or changed row': (mistake) =>
    mistake.path.includes('.rows.') &&
    lateUndosOf(mistake).some(
      ({ name, step }) => name === 'undo' && ['filter', 'mutate', 'spread'].includes(step),
    ),
  'a move that leaves a stub with the same id': (mistake) =>
    mistake.path.includes('done/new') &&
    Object.values(mistake.program.stored).some(({ id }) => id !== undefined) &&
    hasCallback(mistake, (all) => all.some(({ name }) => name === 'move that leaves a stub')),
  'a move whose callback also leaves a copy under the old prefix': (mistake) =>
    hasCallback(
      mistake,
      (all) => all.some(isMove) && all.some(({ name }) => name === 'copy' || name === 'merge'),
    ),
};

/** An object that is published and then leaves its prefix has moved to both places, as in every release. */
const isPublishedAndMoved = (mistake: Mistake): boolean =>
  hasCallback(mistake, (all) => all.some(isMove) && all.some(({ name }) => name === 'publish'));

const isInherent = (mistake: Mistake): boolean =>
  mistake.kind === 'leak'
    ? isPublishedAndMoved(mistake)
    : Object.values(LOOKS_LIKE_PUBLISHING).some((applies) => applies(mistake));

describe.runIf(hasReleases())('ordinary programs', () => {
  let right: Record<string, unknown>[];
  let v0_8_0: Result[];
  let v0_9_0: Result[];
  let current: Result[];

  beforeAll(async () => {
    right = await Promise.all(programs.map(rightValuesOf));
    v0_8_0 = await resultsOf(await loadRelease('0.8.0'));
    v0_9_0 = await resultsOf(await loadRelease('0.9.0'));
    current = await resultsOf();
  }, 600_000);

  /** Returns the mistakes in `results`. With `earlier`, it returns only those that this release did not make. */
  function mistakesOf(results: Result[], earlier?: Result[]): Mistake[] {
    return results.flatMap(({ secrets, hasWarned }, seed) => {
      const program = programOf(seed);
      return [...secretsOf(right[seed] ?? {})].flatMap(([path, secret]): Mistake[] => {
        const found = secrets.get(path);
        if (found === secret || (earlier !== undefined && earlier[seed]?.secrets.get(path) !== secret))
          return [];
        const kind = found === undefined ? 'loss' : path.includes('public/') ? 'leak' : 'mix-up';
        return [{ seed, program, path, kind, hasWarned }];
      });
    });
  }

  it('store the right known properties', () => {
    expect(current.map(({ values }) => withoutSecrets(values))).toEqual(withoutSecrets(right));
  });

  it('never leak, lose or mix up properties that 0.8.0 or 0.9.0 handled correctly', () => {
    const regressions = [...mistakesOf(current, v0_8_0), ...mistakesOf(current, v0_9_0)];
    expect(regressions.filter((each) => !isInherent(each)).map(textOf)).toEqual([]);
  });

  it('never publish the properties of an object that stays in its prefix', () => {
    const leaks = mistakesOf(current).filter(({ kind }) => kind === 'leak');
    expect(leaks.filter((each) => !isInherent(each)).map(textOf)).toEqual([]);
  });

  it('warn whenever they lose or mix up a property', () => {
    const silent = mistakesOf(current).filter(({ kind, hasWarned }) => kind !== 'leak' && !hasWarned);
    expect(silent.map(textOf)).toEqual([]);
  });

  it('reproduce the leak of 0.8.0, and the silent losses of 0.9.0', () => {
    expect(mistakesOf(v0_8_0).some((each) => each.kind === 'leak' && !isInherent(each))).toBe(true);
    const losses = mistakesOf(v0_9_0, v0_8_0).filter((each) => !each.hasWarned && !isInherent(each));
    expect(losses.map(({ program }) => program.callbacks.at(-1)?.at(-1)?.name)).toEqual(
      expect.arrayContaining(['undo', 'move that deletes before its read has resolved']),
    );
  });

  it.each(Object.entries(LOOKS_LIKE_PUBLISHING))('still need the exception for %s', (_, applies) => {
    expect(mistakesOf(current, v0_8_0).some(applies)).toBe(true);
  });
});
