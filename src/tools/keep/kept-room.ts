import { sleep } from '../../base/clock.ts';
import type { Diagnosis } from '../../cluster/index.ts';
import type { RoomBackups } from './backups.ts';
import type { DeployWatch } from './deploys.ts';
import type { RoomLink } from './links.ts';
import type { RoomPage } from './room-page.ts';
import { causeOf, stateOf, withoutSecrets, type KeptState } from './room-state.ts';
import { pollPage, type PageTiming } from './poll-page.ts';

export interface KeptRoomDeps extends PageTiming {
  readonly link: RoomLink;
  readonly backups: Pick<RoomBackups, 'isDue' | 'add'>;
  readonly deploys: Pick<DeployWatch, 'hasNewCode'>;
  newPage(): Promise<RoomPage>;
  isDiskFull(): boolean;
  onChange(state: KeptState): void;
}

type BackupPath = Awaited<ReturnType<RoomBackups['add']>>;

const FIRST_RETRY_MS = 500;
const LAST_RETRY_MS = 30_000;
const BACKUP_RETRY_MS = 60_000;
/** A reload may not cure outdated actions, and interrupts the room. */
const OUTDATED_RELOAD_MS = 300_000;
const STARTING: KeptState = { state: 'starting', message: null };
const DISK_FULL: KeptState = { state: 'disk-full', message: 'The profile’s disk is full, or nearly so.' };

/** Keeps one room's page open. Each failure has the same cure: the page closes, and a new one opens. */
export class KeptRoom {
  /** The last one of the page that serves the room. Null: no page has the room. */
  diagnosis: Diagnosis | null = null;
  #state: KeptState | null = null;
  #opening: Promise<RoomPage> | null = null;
  #lastBackup: Promise<unknown> = Promise.resolve();
  #page: RoomPage | null = null;
  #hasFailed = false;
  #isStopped = false;
  #retryMs = FIRST_RETRY_MS;
  #outdatedReloadAt = -Infinity;
  #failedBackup: { readonly at: number; readonly message: string } | null = null;

  constructor(private readonly deps: KeptRoomDeps) {}

  /** Runs until `stop`. It never rejects. */
  async run(): Promise<void> {
    this.#report(STARTING);
    while (!this.#isStopped) {
      try {
        this.#opening = this.deps.newPage();
        this.#page = await this.#opening;
        this.#throwIfStopped();
        await this.#page.load(this.deps.link, 'keep');
        await this.#watch(this.#page);
        this.#report({ state: 'starting', message: 'The app has a new version.' });
      } catch (error) {
        this.#hasFailed = true;
        this.#report({ state: 'failed', message: causeOf(error) });
      }
      this.diagnosis = null;
      await this.#page?.close();
      this.#page = null;
      await sleep(this.deps.clock, this.#retryMs);
      this.#retryMs = Math.min(2 * this.#retryMs, LAST_RETRY_MS);
    }
  }

  /** Resolves once all pages of the room are closed. No further one opens. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    const page = await this.#opening?.catch(() => null);
    await page?.close();
  }

  /** Writes a backup now, and returns its path. Without a quorum, it has what this browser's copy has. */
  backUp(): Promise<BackupPath> {
    // Two backups of a room would share their temporary file.
    const backup = this.#lastBackup.then(async () => this.deps.backups.add(await this.#export()));
    this.#lastBackup = backup.catch(() => undefined);
    return backup;
  }

  async #export(): Promise<string> {
    const page = this.#page;
    if (page === null || this.diagnosis === null) throw new Error('No page has the room open.');
    if (this.diagnosis.phase === 'ready') return page.export().catch(() => page.export('local'));
    if (!this.diagnosis.node?.appliedIndex) throw new Error('This profile has no data of the room.');
    return page.export('local');
  }

  #throwIfStopped(): void {
    if (this.#isStopped) throw new Error('The keeper is stopping.');
  }

  /** Returns when the app has a new version. */
  async #watch(page: RoomPage): Promise<void> {
    const { clock, deploys, deployEveryMs, timeoutMs } = this.deps;
    const loadedAt = clock.now();
    let checkedAt = loadedAt;
    for await (const pageState of pollPage(page, this.deps)) {
      this.diagnosis = pageState.kind === 'open' ? pageState.diagnosis : null;
      if (pageState.kind !== 'open') {
        // A failure stays until an attempt opens the room, so retries print nothing.
        if (!this.#hasFailed) this.#report(STARTING);
        continue;
      }
      const state = stateOf(pageState.diagnosis);
      if (state.state === 'failed') throw new Error(state.message ?? 'The room has stopped.');
      this.#hasFailed = false;
      if (clock.now() - loadedAt >= LAST_RETRY_MS) this.#retryMs = FIRST_RETRY_MS;
      if (pageState.diagnosis.phase === 'ready') await this.#backUp(page);
      const failed = state.state === 'ready' ? this.#failedBackup : null;
      this.#report(failed ? { state: 'no-backup', message: failed.message } : state);
      if (state.state === 'outdated' && clock.now() >= this.#outdatedReloadAt) {
        this.#outdatedReloadAt = clock.now() + OUTDATED_RELOAD_MS;
        return;
      }
      if (clock.now() - checkedAt < deployEveryMs) continue;
      if (await deploys.hasNewCode(page.code, timeoutMs)) return;
      checkedAt = clock.now();
    }
  }

  async #backUp(page: RoomPage): Promise<void> {
    const { clock, backups } = this.deps;
    if (this.#failedBackup && clock.now() - this.#failedBackup.at < BACKUP_RETRY_MS) return;
    try {
      if (await backups.isDue()) await this.backUp();
      this.#failedBackup = null;
    } catch (error) {
      // This throws if the page itself has failed. The next page then makes the backup at once.
      await page.look(0);
      this.#failedBackup = { at: clock.now(), message: `The backup has failed: ${causeOf(error)}` };
    }
  }

  #report(seen: KeptState): void {
    // A browser on a full disk fails in many ways, and few of them name the cause.
    const { state, message: text } = this.deps.isDiskFull() ? DISK_FULL : seen;
    const message = text && withoutSecrets(text, this.deps.link.secret);
    if (this.#isStopped || (state === this.#state?.state && message === this.#state.message)) return;
    this.#state = { state, message };
    this.deps.onChange(this.#state);
  }
}
