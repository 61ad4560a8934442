import { isDeepStrictEqual } from 'node:util';
import { beforeAll, describe, expect, it } from 'vitest';
import type { Cluster } from '../../../../../src/library/index.ts';
import {
  completeResultOf,
  editOf,
  rightResultOf,
  runEdit,
  SCHEMAS,
  SOURCE,
  withoutSecrets,
  type Doc,
  type Edit,
  type Row,
} from '../../../../support/ordinary-edits.ts';
import { hasReleases } from '../../../../support/release-sources.ts';
import { loadRelease, ReleaseTab, type ReleaseCode } from '../../../../support/release-tabs.ts';
import { inTabs } from '../../../../support/sim-tabs.ts';

const SEEDS = Number(process.env['EDIT_SEEDS'] ?? 500);
const BATCH = 500;

/** What a build has stored: each object by its path. Null if a call has thrown. */
type Result = Map<string, Row> | null;

/** An object whose secret a build has got wrong, although an earlier release has got it right. */
interface Regression {
  readonly seed: number;
  readonly edit: Edit;
  readonly kind: 'leak' | 'loss' | 'throw';
  readonly path: string;
}

const edits = Array.from({ length: SEEDS }, (_, seed) => editOf(seed));

function objectsOf(values: object, path = '', found = new Map<string, Row>()): Map<string, Row> {
  for (const [name, child] of Object.entries(values) as [string, unknown][]) {
    if (typeof child !== 'object' || child === null) continue;
    found.set(path + name, child as Row);
    objectsOf(child, `${path}${name}.`, found);
  }
  return found;
}

/** A tab without schemas stores each document, and a tab of the build edits it. */
async function resultsOf(release?: ReleaseCode): Promise<Result[]> {
  const results: Result[] = [];
  while (results.length < SEEDS)
    await inTabs(async (tabs) => {
      const options = {
        app: 'test',
        signaling: '/signaling',
        codec: 'json',
        logger: () => undefined,
      } as const;
      const newer = (await tabs.openTab().openCluster(options)) as unknown as Cluster<object>;
      const tab = release === undefined ? tabs.openTab() : new ReleaseTab(release, tabs);
      const { invitation } = newer;
      const room = (await tab.openCluster({
        ...options,
        invitation,
        schemas: SCHEMAS,
      })) as unknown as Cluster<object>;
      for (const edit of edits.slice(results.length, results.length + BATCH)) {
        await newer.transact({ then: [{ deletePrefix: '' }, { put: SOURCE, value: edit.stored }] });
        await room.get(SOURCE);
        try {
          let before = {};
          await room.runTransaction(async (tx) => {
            const doc = (await tx.get(SOURCE))?.value as Doc;
            before = { ...doc.owner };
            runEdit(edit, doc, tx);
          });
          if (results.length % 10 === 0) await room.put('undo', before);
          const entries = await newer.entries();
          results.push(objectsOf(Object.fromEntries(entries.map(({ key, value }) => [key, value]))));
        } catch {
          results.push(null);
        }
      }
    })();
  return results;
}

function regressionsOf(results: Result[], ...earlier: Result[][]): Regression[] {
  return edits.flatMap((edit, seed): Regression[] => {
    const result = results[seed];
    const others = earlier.flatMap((each) => each[seed] ?? []);
    if (!result) return others.length === 0 ? [] : [{ seed, edit, kind: 'throw', path: '' }];
    return [...objectsOf(rightResultOf(edit))].flatMap(([path, right]) => {
      expect(withoutSecrets(result.get(path)), `seed ${seed}`).toEqual(withoutSecrets(right));
      const secret = result.get(path)?.secret;
      if (secret === right.secret || !others.some((other) => other.get(path)?.secret === right.secret))
        return [];
      return [{ seed, edit, kind: secret === undefined ? 'loss' : 'leak', path }];
    });
  });
}

const clonesIn = (steps: Edit['steps']): boolean =>
  steps.some(([name]) => name === 'clone' || name === 'parse');
const isSameContent = (one: unknown, other: unknown): boolean =>
  isDeepStrictEqual(withoutSecrets(one), withoutSecrets(other));

/** The object at `path` as it was stored, and as the edit leaves it in the source key. */
function versionsOf({ edit, path }: Regression): { before: Row | undefined; after: Row | undefined } {
  const { secret } = objectsOf(completeResultOf(edit)).get(path) ?? {};
  const versionIn = (doc: unknown) => [...objectsOf({ doc }).values()].find((each) => each.secret === secret);
  return { before: versionIn(edit.stored), after: versionIn(completeResultOf(edit)[SOURCE]) };
}

/** Whether the object is cloned within the source key, and has neither an id nor a content that identifies it. */
function isUnrecognizable(regression: Regression): boolean {
  const { edit } = regression;
  const { before, after } = versionsOf(regression);
  if (after === undefined || after.id !== undefined || !clonesIn(edit.steps)) return false;
  const { rows } = completeResultOf(edit)[SOURCE] as Doc;
  const hasDuplicate = [edit.stored.rows, rows].some(
    (all) => all.filter((row) => isSameContent(row, after)).length > 1,
  );
  return hasDuplicate || !isSameContent(before, after);
}

/**
 * The library sees only what a callback has read and written. In each of these cases, another edit looks the same and
 * needs the opposite result. docs/decisions/views.md lists them.
 */
const EXCEPTIONS: Record<string, (regression: Regression) => boolean> = {
  // It may be a new row, or the clone of another one.
  'a cloned row without an id that has changed or has a duplicate': (regression) =>
    regression.path.startsWith(`${SOURCE}.rows.`) && isUnrecognizable(regression),
  // It may be a replacement, such as a free seat in place of a sold one.
  'a clone without an id that lacks a known property': (regression) => {
    const { before = {}, after = {} } = versionsOf(regression);
    const { kind, path, edit } = regression;
    return (
      kind === 'loss' && path === SOURCE && clonesIn(edit.steps) && 'note' in before && !('note' in after)
    );
  },
  // The original may have moved, and the clone may be its replacement.
  'an original that goes to another key while a clone takes its place': (regression) => {
    const { transfer, steps } = regression.edit;
    if (transfer === null || clonesIn(steps.slice(0, transfer.after)) || !clonesIn(steps)) return false;
    if (transfer.target !== 'private/copy') return isUnrecognizable(regression);
    return regression.path.startsWith(SOURCE) && versionsOf(regression).after?.id === undefined;
  },
  // It may have been rebuilt in order to redact it.
  'a clone that moves to another schema': ({ kind, path, edit: { transfer, steps } }) =>
    kind === 'loss' &&
    transfer !== null &&
    transfer.target !== 'private/copy' &&
    path.startsWith(`${transfer.target}.`) &&
    (transfer.part === 'clones' || clonesIn(steps.slice(0, transfer.after))),
  // The app may be splitting a value into several keys.
  'a nested object that is published by a transaction that removes it from its key': (regression) => {
    const { kind, path, edit } = regression;
    const isPublished = kind === 'leak' && path.startsWith(`${edit.transfer?.target}.`);
    // Rows that stay, or a document with unknown properties that stays, show that the write is a copy.
    const { rows = [], secret } = (completeResultOf(edit)[SOURCE] ?? {}) as Partial<Doc>;
    const isKnownCopy = !clonesIn(edit.steps) && (secret ?? rows.find((row) => row.secret)) !== undefined;
    return isPublished && !isKnownCopy && versionsOf(regression).after === undefined;
  },
};

describe.runIf(hasReleases())('ordinary edits', () => {
  let v0_7_0: Result[];
  let v0_8_0: Result[];
  let v0_9_0: Result[];
  let current: Result[];

  beforeAll(async () => {
    v0_7_0 = await resultsOf(await loadRelease('0.7.0'));
    v0_8_0 = await resultsOf(await loadRelease('0.8.0'));
    v0_9_0 = await resultsOf(await loadRelease('0.9.0'));
    current = await resultsOf();
  }, 600_000);

  const isInherent = (regression: Regression): boolean =>
    Object.values(EXCEPTIONS).some((applies) => applies(regression));

  it('never leak properties, lose them or throw in cases that 0.7.0 or 0.8.0 handled correctly', () => {
    const regressions = regressionsOf(current, v0_7_0, v0_8_0).filter((each) => !isInherent(each));
    expect(regressions.map((each) => JSON.stringify(each))).toEqual([]);
  });

  it('never leak properties, lose them or throw in any case that 0.9.0 handled correctly', () => {
    expect(regressionsOf(current, v0_9_0).map((each) => JSON.stringify(each))).toEqual([]);
  });

  it('reproduce the leak, data loss and exception that 0.8.0 introduced', () => {
    const regressions = regressionsOf(v0_8_0, v0_7_0).filter((each) => !isInherent(each));
    expect(new Set(regressions.map(({ kind }) => kind))).toEqual(new Set(['leak', 'loss', 'throw']));
  });

  it.each(Object.entries(EXCEPTIONS))('still need the exception for %s', (_, applies) => {
    expect(regressionsOf(current, v0_7_0, v0_8_0).some(applies)).toBe(true);
  });
});
