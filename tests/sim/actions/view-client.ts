import type { Actions } from '../../../src/rooms/library/actions/index.ts';
import type { App } from '../../../src/sim/workload/app.ts';

/** Opens one view of the actions after another. Apart from its predictions, each snapshot must be a state of the log. */
export async function browseViews(
  app: App<unknown>,
  actions: Pick<Actions<never, string>, 'live'>,
  drawPrefix: () => string,
): Promise<void> {
  const { referee, name } = app;
  await app.repeat([1, 4000], async () => {
    const prefix = drawPrefix();
    const view = actions.live({ prefix });
    const compare = (revision: number): void => {
      const { entries } = view.getSnapshot();
      const shown = entries.map(({ key, value }) => `${key}=${value}`);
      const stored = [...referee.oracle.at(revision).values].filter(([key]) => key.startsWith(prefix));
      const expected = stored.sort(([a], [b]) => (a < b ? -1 : 1)).map(([key, value]) => `${key}=${value}`);
      referee.check(
        shown.join() === expected.join(),
        'mirror',
        `${name} shows "${shown.join()}" at ${revision}, not "${expected.join()}"`,
      );
    };
    view.subscribe(({ loaded, stale, entries, pending, revision, error }) => {
      referee.checkEntries(
        name,
        entries.filter((entry) => entry.pending !== true),
      );
      if ((loaded || stale) && !pending && error === null) compare(revision);
    });
    const checkEnd = (): void => {
      const { stale, error } = view.getSnapshot();
      if (!app.isOpen || error !== null) return;
      referee.check(!stale, 'stale', `a view of the actions of ${name} stays stale`);
      compare(Infinity);
    };
    await app.pause([1, 12_000]);
    if (referee.isBusy) view.close();
    else referee.finalChecks.push(checkEnd);
  });
}
