// Ordinary apps. They must run with every release that is compared.

import { createHash } from 'node:crypto';
import type { ActionScope } from '../../../src/rooms/library/actions/index.ts';
import type { Cluster, LiveView } from '../../../src/rooms/library/index.ts';
import type { Page, Stamp } from './page.ts';

type App = (page: Page) => void;

export const GUEST_RIGHTS = {
  read: ['note/', 'vote/', 'job/', 'talk/', 'doc/', 'imported/'],
  actions: ['vote'],
  presence: ['people'],
  channels: ['cursors'],
};

const UNSTAMPED: Stamp = { from: '', n: 0 };
/** The job exists when the room forms, and is deleted before the apps start. */
export const DELETED_JOB = 'job/1';
const TALKS = ['talk/1', 'talk/2', 'talk/3', 'talk/4'] as const;

/** Writes the data that the room has before the apps start. */
export async function fillRoom(member: Cluster<Stamp>): Promise<void> {
  await member.transact({ then: [DELETED_JOB, ...TALKS].map((put) => ({ put, value: UNSTAMPED })) });
}

/** Text that compression cannot shorten by more than a quarter. */
function noise(length: number, seed: number): string {
  return createHash('shake256', { outputLength: length * 0.75 })
    .update(String(seed))
    .digest('base64');
}

function smallWrites(page: Page): void {
  const { member, role } = page;
  page.follow('note', page.room.live({ prefix: 'note/' }));
  if (member === null) return;
  const increment = (): Promise<unknown> =>
    member.runTransaction(async (tx) => {
      const total = await tx.get(`total/${role}`);
      tx.put(`total/${role}`, { from: role, n: (total?.value.n ?? 0) + 1 });
    });
  page.every(1000, (turn) => {
    if (turn % 3 === 2) page.call('transaction', increment());
    else page.call('small write', member.put(`note/${role}`, page.stamp('note')));
  });
}

function presence(page: Page): void {
  const people = page.room.presence('people');
  page.follow('presence', people);
  page.every(page.member === null ? 400 : 2000, () => {
    page.call('presence.set', people.set(page.stamp('presence')));
  });
}

function channel(page: Page): void {
  const cursors = page.room.channel('cursors');
  const received = new Map<string, number[]>();
  cursors.subscribe(({ value }) => {
    const { from, n } = value as unknown as Stamp;
    const earlier = received.get(from) ?? [];
    page.waited('channel value arrives', page.sentAt('cursor', from)[n - 1] ?? page.now, from);
    if (earlier.some((other) => other >= n)) page.count('channel value is out of order', from);
    received.set(from, [...earlier, n]);
  });
  const senders = ['writer', 'guest'];
  if (senders.includes(page.role)) page.every(400, () => cursors.send({ ...page.stamp('cursor') }));
  page.atEnd.push(() => {
    for (const from of senders.filter((role) => role !== page.role))
      for (const [at, sentAt] of page.sentAt('cursor', from).entries())
        if (sentAt >= page.openedAt && received.get(from)?.includes(at + 1) !== true)
          page.count('channel value is lost', from);
  });
}

/** Each member edits its own record under a lock, so it waits for the room, and never for another holder. */
function locks(page: Page): void {
  const { member } = page;
  if (member === null) return;
  page.every(5000, () => {
    let onGranted = (): void => undefined;
    const granted = new Promise<void>((resolve) => (onGranted = resolve));
    const released = member.locks.request(page.role, () => {
      onGranted();
      return page.sleep(4000);
    });
    page.call('lock request', Promise.race([granted, released]));
    released.catch((error: unknown) => {
      if ((error as Error).name === 'AbortError') page.count('lock is lost');
    });
  });
}

function actions(page: Page): void {
  if (!page.run.hasGuests) return;
  const vote = (tx: ActionScope<Stamp>, stamp: Stamp): void => tx.put(`vote/${stamp.from}`, stamp);
  const registered = page.release.withActions(page.room, { version: 1, actions: { vote } });
  page.follow('vote', registered.live({ prefix: 'vote/' }));
  if (page.member === null)
    page.every(1000, () => page.call('action', registered.run('vote', page.stamp('vote'))));
}

function watch(page: Page): void {
  const read = async (): Promise<void> => {
    let hasStarted = false;
    for await (const { type, changes } of page.room.watch({ prefix: 'job/' }, { batch: true })) {
      if (!hasStarted) page.waited('watch starts', page.openedAt);
      else if (type === 'state') page.count('watch restarts with the current state');
      hasStarted = true;
      if (changes.some(({ value }) => value !== null)) page.count('watch yields a deleted key');
    }
  };
  read().catch(() => page.count('watch fails'));
}

/** The user turns between the two halves of a list, while the writer edits its first row. Guests cache both halves. */
function pagedList(page: Page): void {
  const { member, role } = page;
  if (role === 'writer' && member !== null)
    page.every(900, () => page.call('small write', member.put(TALKS[0], page.stamp('talk'))));
  if (role !== 'odd' && member !== null) return;
  let view: LiveView<Stamp> | undefined;
  let isWaiting = false;
  let hasHadRows = false;
  page.every(800, (turn) => {
    if (isWaiting) page.count('list stays on the previous page');
    const from = TALKS[turn % 2 === 0 ? 0 : 2];
    const since = page.now;
    isWaiting = true;
    view = page.room.live({ prefix: 'talk/', from, limit: 2, replaces: view });
    view.subscribe(({ entries: [first] }) => {
      if (first === undefined && hasHadRows) page.count('list becomes empty');
      hasHadRows = first !== undefined;
      if (!isWaiting || first?.key !== from) return;
      isWaiting = false;
      page.waited('list turns the page', since);
    });
  });
}

/** Saves a document of 30 KB about three times a second. */
function autosave(page: Page): void {
  const { member } = page;
  page.follow('autosave', page.room.live({ prefix: 'doc/' }));
  if (page.role !== 'writer' || member === null) return;
  page.every(300, (turn) => {
    page.call('autosave', member.put('doc/1', { ...page.stamp('autosave'), text: noise(30_000, turn) }));
  });
}

/** Imports 1 MB with the manual's recipe. It starts just before the trouble does. */
function importRows(page: Page): void {
  const { member } = page;
  page.follow('import', page.room.live({ prefix: 'imported/' }));
  if (page.role !== 'writer' || member === null) return;
  const waiting = Array.from({ length: 250 }, (_, n) => ({
    put: `row/${n}`,
    value: { ...UNSTAMPED, text: noise(4000, n) },
  }));
  const sendBatches = async (): Promise<void> => {
    while (waiting.length > 0) await member.transact({ then: waiting.splice(0, 25) });
  };
  const importAll = async (): Promise<void> => {
    const stamp = page.stamp('import');
    await Promise.all(Array.from({ length: 4 }, sendBatches));
    await member.put('imported/all', stamp);
  };
  void page.sleep(1800).then(() => page.call('import', importAll()));
}

/** The light apps share every run, as they would share a real page. Forming a room costs as much CPU as using it. */
const LIGHT = [smallWrites, presence, channel, locks, actions, watch, pagedList];

/**
 * `autosave` adds 30 KB three times a second, and `import` adds 1 MB at once.
 */
export const LOADS = {
  light: LIGHT,
  autosave: [...LIGHT, autosave],
  import: [...LIGHT, importRows],
} satisfies Record<string, readonly App[]>;
