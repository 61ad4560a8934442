import { expect, it } from 'vitest';
import type { Catalog } from '../../src/tab/supervisor/platform.ts';

export interface CatalogSubject {
  /** Runs a test with an empty catalogue. `reopen` opens it as another page of the browser would. */
  run(test: (catalog: Catalog, reopen: () => Catalog) => Promise<void>): Promise<void>;
}

const mostRecentOf = (catalog: Catalog) => catalog.withMostRecent((secret) => Promise.resolve(secret));
const entryOf = async (catalog: Catalog, wanted: string) =>
  (await catalog.list()).find(({ secret }) => secret === wanted);
const secretsOf = async (catalog: Catalog) => (await catalog.list()).map(({ secret }) => secret).sort();

/** What every catalogue of clusters does. */
export function catalogSuite(subject: CatalogSubject): void {
  const claim = (name: string, test: Parameters<CatalogSubject['run']>[0]): void =>
    it(name, () => subject.run(test));

  claim('leads from a redirected cluster to its successor, in every page', async (catalog, reopen) => {
    await catalog.remember('old');
    await catalog.redirect('old', 'new');
    const other = reopen();
    expect(await entryOf(other, 'old')).toMatchObject({ successor: 'new', isWhole: true });
    const { openedAt } = (await entryOf(other, 'new')) ?? {};
    expect(openedAt).toBeTypeOf('number');
    expect(await entryOf(other, 'new')).toEqual({ secret: 'new', openedAt, checkedAt: openedAt });
    expect(await mostRecentOf(other)).toBe('new');
  });

  claim('stores the examined replicas of the latest redirect', async (catalog, reopen) => {
    for (const seenIndex of [3, 7]) {
      const examined = [{ clusterId: 'id', member: 'A', seenIndex }];
      await catalog.redirect('old', 'new', examined);
      expect(await entryOf(reopen(), 'old')).toMatchObject({ examined });
    }
  });

  claim(
    'replaces an entry in one step, and drops a deletion’s state with its redirect',
    async (catalog, reopen) => {
      await catalog.update('unknown', () => undefined);
      await catalog.update('room', (entry) => entry ?? { secret: 'room', openedAt: 1, successor: 'room' });
      await catalog.update('room', (entry) => entry && { ...entry, deletion: 'forced' });
      expect(await reopen().list()).toEqual([
        { secret: 'room', openedAt: 1, successor: 'room', deletion: 'forced' },
      ]);
      await catalog.undoRedirect('room');
      expect(await catalog.list()).toEqual([{ secret: 'room', openedAt: 1 }]);
    },
  );

  claim('keeps a redirect when the old cluster is remembered again', async (catalog) => {
    await catalog.redirect('old', 'new');
    await catalog.remember('old');
    await catalog.rememberKnown('old');
    expect(await entryOf(catalog, 'old')).toMatchObject({ successor: 'new', isWhole: true });
    expect(await mostRecentOf(catalog)).toBe('new');
  });

  claim('undoes a redirect, and changes nothing else', async (catalog, reopen) => {
    await catalog.redirect('older', 'old');
    await catalog.redirect('old', 'new');
    const before = await catalog.list();
    await catalog.undoRedirect('old');
    expect(await reopen().list()).toEqual(
      before.map((entry) =>
        entry.secret === 'old'
          ? { secret: 'old', openedAt: entry.openedAt, checkedAt: entry.checkedAt }
          : entry,
      ),
    );
  });

  claim(
    'records that the other browsers are away, until a newer log says otherwise',
    async (catalog, reopen) => {
      await catalog.setOthersAway('unknown', true, 1);
      await catalog.redirect('room', 'room');
      await catalog.setOthersAway('room', true, 7);
      await catalog.undoRedirect('room');
      await reopen().setOthersAway('room', false, 6);
      expect(await catalog.list()).toMatchObject([{ secret: 'room', othersAwayIndex: 7 }]);
      await reopen().setOthersAway('room', false, 7);
      expect(await entryOf(catalog, 'room')).not.toHaveProperty('othersAwayIndex');
    },
  );

  claim('has nothing to undo for a cluster that is unknown or not redirected', async (catalog) => {
    await catalog.remember('known');
    const before = await catalog.list();
    await catalog.undoRedirect('known');
    await catalog.undoRedirect('unknown');
    expect(await catalog.list()).toEqual(before);
  });

  claim('adds a cluster by `remember` only, and has none after `forget`', async (catalog) => {
    await catalog.remember('known');
    await catalog.rememberKnown('unknown');
    expect(await secretsOf(catalog)).toEqual(['known']);
    await catalog.forget('known');
    expect([await secretsOf(catalog), await mostRecentOf(catalog)]).toEqual([[], null]);
  });
}
