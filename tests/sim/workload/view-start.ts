import type { LiveView } from '../../../src/rooms/library/index.ts';
import type { App } from '../../../src/sim/workload/app.ts';
import { describeKeys } from '../../../src/sim/workload/oracle.ts';

/**
 * Checks a new view until it is confirmed. Each snapshot is a state of the log, and the confirmed one has all that was
 * committed when the view opened.
 */
export function checkViewStart(
  app: App<unknown>,
  view: LiveView<string>,
  covers: (key: string) => boolean,
): void {
  const { referee, name } = app;
  const { oracle } = referee;
  const openedAt = oracle.changes.at(-1)?.revision ?? 0;
  let isConfirmed = false;
  view.subscribe(({ loaded, stale, revision, entries }) => {
    referee.check(!isConfirmed || !stale, 'stale', `a view of ${name} is stale again`);
    if (isConfirmed || (!loaded && !stale)) return;
    isConfirmed = !stale;
    if (!loaded) referee.note('early view checked');
    const shown = describeKeys(entries.map(({ key, value }) => [key, value]));
    const stored = describeKeys([...oracle.at(revision).values].filter(([key]) => covers(key)));
    referee.check(shown === stored, 'stale', `${name} shows "${shown}" at ${revision}, not "${stored}"`);
    referee.check(stale || revision >= openedAt, 'stale', `${name} confirms ${revision} after ${openedAt}`);
  });
}
