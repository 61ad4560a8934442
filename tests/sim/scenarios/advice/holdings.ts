import { deriveKeys } from '../../../../src/rooms/library/platform.ts';
import { RESERVED } from '../../../../src/core/kv/reserved.ts';
import { MAX_ROLLBACKS } from '../../../../src/rooms/library/rollbacks/rollbacks.ts';
import { createState } from '../../../../src/node/replica/replica.ts';
import { applyEntry } from '../../../../src/node/driver/state-machine.ts';
import type { WriteBatch } from '../../../../src/node/storage/storage.ts';
import type { SimBrowser } from '../../../../src/rooms/simulated-browser/device/browser.ts';
import { Thread } from '../../../../src/sim/threads/thread.ts';
import { createCipher } from '../../../../src/rooms/simulated-browser/web/cipher.ts';
import { APP, type DayRoom } from '../days/room.ts';

/** Reads the browsers' disks, to check that recovery destroys no data. Each write of a run has a key of its own. */
export class Holdings {
  /** The acknowledged keys that some browser has stored as committed. */
  readonly #owed = new Set<string>();
  readonly #clusterIds = new Map<string, string>();
  readonly #savedKeys = new WeakMap<Blob, string[]>();
  /** The rollbacks that each browser had at the last check. */
  readonly #rollbacks = new Map<SimBrowser, readonly Blob[]>();

  constructor(private readonly room: DayRoom) {}

  /** Call this after data was destroyed on purpose, as by clearing a browser or deleting its room. */
  forgive(): void {
    this.#owed.clear();
  }

  /** Checks that every key seen in an earlier check is still in a room that a user can open, or in a rollback. */
  async check(): Promise<void> {
    const { people, referee } = this.room;
    const found = new Set<string>();
    for (const { browser } of people) for (const key of await this.#inspect(browser)) found.add(key);
    const lost = [...this.#owed].filter((key) => !found.has(key));
    referee.check(lost.length === 0, 'recoverable', `no room and no rollback has ${lost.join(', ')}`);
  }

  /** The keys of this room's replicas in these browsers. */
  async keysIn(invitation: string, people = this.room.people): Promise<Set<string>> {
    const keys = new Set<string>();
    for (const { browser } of people) {
      const clusterId = await this.#clusterIdOf(browser, invitation.slice('#c='.length));
      for (const [name, disk] of browser.storage.backUp())
        if (name.startsWith(clusterId)) for (const key of keysOf(disk)) keys.add(key);
    }
    return keys;
  }

  async #inspect(browser: SimBrowser): Promise<string[]> {
    const { acknowledged, referee } = this.room;
    const catalog = browser.catalogOf(APP).filter(({ secret }) => !referee.isOfSecondRoom(secret));
    const disks = browser.storage.backUp();
    const { rollbacks } = browser.storage;
    const listed: string[] = [];
    for (const { secret, successor } of catalog)
      if (successor === undefined) listed.push(await this.#clusterIdOf(browser, secret));
    const found: string[] = [];
    for (const [name, disk] of disks) {
      if (!listed.some((clusterId) => name.startsWith(clusterId))) continue;
      found.push(...keysOf(disk));
      for (const key of keysOf(disk, disk.hardState?.commitIndex ?? 0))
        if (acknowledged.has(key)) this.#owed.add(key);
    }
    const backups = rollbacks
      .filter(({ clusters }) => listed.some((id) => clusters.includes(id)))
      .map(({ backup }) => backup);
    for (const backup of backups) found.push(...(await this.#keysOfBackup(backup)));
    if (backups.length > 0) referee.note('rollback saved');
    // A full rollback list drops its oldest item, so stop expecting the keys of a dropped rollback.
    for (const former of backups.length >= MAX_ROLLBACKS ? (this.#rollbacks.get(browser) ?? []) : [])
      if (!backups.includes(former))
        for (const key of await this.#keysOfBackup(former)) this.#owed.delete(key);
    this.#rollbacks.set(browser, backups);
    return found;
  }

  async #keysOfBackup(backup: Blob): Promise<string[]> {
    const keyOf = (line: string): string | never[] => (JSON.parse(line) as { key?: string }).key ?? [];
    const keys =
      this.#savedKeys.get(backup) ??
      (await this.room.network.time.holdFor(backup.text())).trim().split('\n').flatMap(keyOf);
    this.#savedKeys.set(backup, keys);
    return keys;
  }

  async #clusterIdOf(browser: SimBrowser, secret: string): Promise<string> {
    const known = this.#clusterIds.get(secret);
    if (known !== undefined) return known;
    const { clusterId } = await deriveKeys(
      secret,
      APP,
      createCipher(new Thread(this.room.network.time, browser)),
    );
    this.#clusterIds.set(secret, clusterId);
    return clusterId;
  }
}

function keysOf({ snapshot, entries }: WriteBatch, lastIndex = Infinity): string[] {
  const { machine, values } = createState();
  if (snapshot?.data) machine.restore(snapshot.data);
  for (const entry of entries) if (entry.index <= lastIndex) applyEntry(machine, entry);
  return Array.from(values.view().items(), ([key]) => key).filter((key) => !key.startsWith(RESERVED));
}
