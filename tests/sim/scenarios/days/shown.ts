import { ClusterError } from '../../../../src/rooms/library/index.ts';
import type { SimTab } from '../../../../src/rooms/simulated-browser/tab.ts';
import type { DayRoom, Visit } from './room.ts';

const LOCAL = { consistency: 'local', timeoutMs: 1500 } as const;
const LIMIT_MS = 5000;

/** Checks that a tab never shows less than it did when the cluster was last idle. */
export class ShownData {
  readonly #keys = new Map<SimTab, readonly string[]>();

  constructor(private readonly room: DayRoom) {}

  /** Records the keys that each tab shows. Call it once the cluster has been idle for a second. */
  async record(): Promise<void> {
    const record = async ({ tab, cluster }: Visit): Promise<unknown> =>
      this.#keys.set(tab, keysOf(await cluster.entries({}, LOCAL)));
    await Promise.all(this.room.visits.map(record));
  }

  /** Drops the expectations for a tab whose user has discarded its replica. */
  forget(tab: SimTab): void {
    this.#keys.delete(tab);
  }

  /** A tab that has lost its replica may show nothing yet, but must never show only part of its earlier data. */
  async check({ name, tab, cluster }: Visit): Promise<void> {
    const { room } = this;
    const before = this.#keys.get(tab);
    if (before === undefined) return;
    const view = cluster.live({ prefix: '' });
    const sources = {
      'a local read': cluster.entries({}, LOCAL).then(keysOf),
      'a local backup': cluster
        .export(LOCAL)
        .then((backup) => room.network.time.holdFor(backup.text()))
        .then(keysInBackup),
      'an early view': room
        .until(() => view.getSnapshot().revision > 0, LOCAL.timeoutMs)
        .then((isShown) => (isShown ? keysOf(view.getSnapshot().entries) : before)),
      'a new view': room
        .until(() => view.getSnapshot().loaded, LOCAL.timeoutMs)
        .then((isLoaded) => (isLoaded ? keysOf(view.getSnapshot().entries) : before)),
    };
    const check = async ([source, read]: [string, Promise<readonly string[]>]): Promise<void> => {
      const keys = await room.settle(read, LIMIT_MS);
      if (keys === null || keys instanceof ClusterError) return;
      const lost = before.filter((key) => !keys.value.includes(key));
      room.referee.note('shown checked');
      room.referee.check(lost.length === 0, 'shown', `${source} of ${name} lacks ${lost.join(', ')}`);
    };
    await Promise.all(Object.entries(sources).map(check));
    view.close();
  }
}

export function keysOf(entries: readonly { readonly key: string }[]): string[] {
  return entries.map(({ key }) => key);
}

function keysInBackup(text: string): string[] {
  return Array.from(text.matchAll(/"key":"([^"]+)"/g), ([, key = '']) => key);
}
