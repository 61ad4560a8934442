import { backoffMs } from '../../shared/base/backoff.ts';
import { sleep } from '../../shared/base/clock.ts';
import type { Diagnosis } from '../library/index.ts';
import type { RoomBackups } from './backups.ts';
import { DeployPlan, type DeployPlanDeps } from './deploy-plan.ts';
import { withDiskSpace, type DiskSpace } from './disk-space.ts';
import { ErrorLog } from './error-log.ts';
import type { RoomLink } from './links.ts';
import type { OpenRoom } from './page/page-agent.ts';
import { withLostCopy } from './lost-copy.ts';
import { lastErrorOf, pollPage } from './poll-page.ts';
import type { RoomPage } from './room-page.ts';
import { causeOf, isProfileEmpty, stateOf, withoutSecrets, type KeptState } from './room-state.ts';
import { verifyTrialPage, TrialSlots } from './trial.ts';

export interface KeptRoomDeps extends DeployPlanDeps {
  readonly link: RoomLink;
  readonly backups: Pick<RoomBackups, 'isDue' | 'add' | 'addManual' | 'addRollbacks' | 'newest'>;
  newPage(): Promise<RoomPage>;
  diskSpace(): DiskSpace;
  onChange(state: KeptState): void;
  /** Receives errors from the app, its actions and its timers, rate-limited and sanitized for the log. */
  onError(message: string): void;
}

/** Where a room's pages come from. */
type PageSource = Pick<KeptRoomDeps, 'link' | 'newPage'>;

interface SavedBackup {
  readonly file: string;
  /** False: the backup is a local export, which can lack writes that the browser has stored. */
  readonly isLinearizable: boolean;
}

/** The most replicas that one page or one `--release` removes. Deploys leave only a few replicas of a room in a profile. */
export const MAX_LEAVES = 8;
const RETRY_MS = { first: 500, most: 30_000 };
const BACKUP_RETRY_MS = 60_000;
const STARTING: KeptState = { state: 'starting', message: null };

/**
 * Keeps one room open for `tabraft keep`: it loads the app's page, reports the room's state, and writes backups.
 * Whenever that *serving* page fails, it closes, and a new one opens after a backoff. After a deploy of the app or a
 * change of its link, a second page opens as a *trial*, and replaces the serving page only if it works
 * (docs/decisions/membership.md).
 */
export class KeptRoom {
  /** The serving page's last diagnosis. Null: no page has the room open. */
  diagnosis: Diagnosis | null = null;
  #state: KeptState | null = null;
  /** The page that serves the room. */
  #page: RoomPage | null = null;
  /** Whether the last poll of the serving page has ruled out that its origin stores a replica of the room. */
  #isOriginEmpty = false;
  /** The source of the room's current link. */
  #source: PageSource;
  /** The source of the serving page. */
  #served: PageSource;
  /** Each page that is open or closing. */
  readonly #pages = new Set<RoomPage>();
  /** Resolves once the page that was last requested is in `#pages`, or has failed to open. */
  #opening: Promise<unknown> = Promise.resolve();
  /** The running trial. It never rejects. */
  #trial: Promise<void> | null = null;
  #lastBackup: Promise<unknown> = Promise.resolve();
  /** A page has failed, and no later one has opened the room yet. */
  #hasFailed = false;
  #isStopped = false;
  #retries = 0;
  #failedBackup: { readonly at: number; readonly message: string } | null = null;
  /** The page and its `recoveryMarkOf` when a poll last saved the rollbacks. */
  #rollbacksSaved: { readonly page: RoomPage; readonly mark: string } | null = null;
  readonly #errors: ErrorLog;

  constructor(
    private readonly deps: KeptRoomDeps,
    private readonly slots = new TrialSlots(),
  ) {
    this.#source = deps;
    this.#served = deps;
    this.#errors = new ErrorLog(deps.clock, (text) => deps.onError(withoutSecrets(text, deps.link.secret)));
  }

  /** Keeps a page open until `stop`, and replaces each one that fails after a backoff. It never rejects. */
  async run(): Promise<void> {
    this.#report(STARTING);
    while (!this.#isStopped) {
      try {
        // The replica and its vote stay at the old origin until a trial has moved them.
        if (isSameOrigin(this.#source, this.#served)) this.#served = this.#source;
        const page = await this.#newPage(this.#served);
        this.#page = page;
        // `keep`: the page serves the room at once, without a trial.
        await page.load(this.#served.link, 'keep');
        await this.#serve(page);
      } catch (error) {
        this.#hasFailed = true;
        this.#report({ state: 'failed', message: causeOf(error) });
      }
      await this.#closePages();
      await this.#trial;
      await sleep(this.deps.clock, backoffMs(RETRY_MS, this.#retries));
      this.#retries += 1;
    }
  }

  /** Loads later pages from another link to the same room. The serving page stays until one of them works. */
  relink(source: PageSource): void {
    this.#source = source;
  }

  /**
   * Resolves once all pages of the room are closed. No further one opens. Called when the keeper ends, when the room's
   * link is removed from the file of links, and when a command leaves or unlists the room. It writes no backup.
   *
   * With `leave`, the serving page first tries to remove its replica from the room. If that fails, the replica stays.
   */
  async stop(intent: 'close' | 'leave' = 'close'): Promise<void> {
    this.#isStopped = true;
    const page = this.#page;
    if (intent === 'leave' && page !== null) {
      // The page's poll fails when its room closes. That must not close the page before it has left.
      this.#page = null;
      this.#pages.delete(page);
      await this.#leaveWith(page);
      await page.close();
    }
    await this.#closePages();
    // Wait for a backup in progress, so that its file cannot appear after `--forget` has deleted the others.
    await this.#lastBackup;
    // Report now how many errors the rate limit has left out, because the process may end before the log's timer fires.
    this.#errors.flush();
  }

  /**
   * Writes a backup and any new rollbacks. If one fails, it still writes the other. Called
   * when a backup is due, for `--backup-now`, when the keeper stops, and before a restore replaces the room.
   */
  backUp(kind: 'rotated' | 'manual' = 'rotated'): Promise<SavedBackup> {
    const { backups } = this.deps;
    return this.inTurn(() => {
      // Capture the page now, so that if it fails after the export, saving its rollbacks fails instead of being
      // skipped.
      const page = this.diagnosis === null ? null : this.#page;
      return this.#export()
        .then(async ({ text, isLinearizable }) => ({
          file: await (kind === 'manual' ? backups.addManual(text) : backups.add(text)),
          isLinearizable,
        }))
        .finally(() => page && this.#saveRollbacks(page));
    });
  }

  /** Backups and rollbacks are written one at a time, because they share the room's temporary file. */
  inTurn<T>(write: () => Promise<T>): Promise<T> {
    const result = this.#lastBackup.then(write);
    this.#lastBackup = result.catch(() => undefined);
    return result;
  }

  async #saveRollbacks(page: RoomPage): Promise<void> {
    const { deps } = this;
    // Call `onError` directly, bypassing the rate limit, so that the app's errors cannot hide this message.
    const report = (file: string): void =>
      deps.onError(`Recovery discarded data that may be missing from the room. It was saved to ${file}`);
    try {
      await page.withRollbacks((rollbacks) => deps.backups.addRollbacks(rollbacks, report));
    } catch (error) {
      throw new Error(`A rollback could not be saved: ${causeOf(error)}`, { cause: error });
    }
  }

  /**
   * Returns the text of a backup: a linearizable one if possible, and otherwise this browser's own data, which may be
   * stale.
   */
  async #export(): Promise<{ readonly text: string; readonly isLinearizable: boolean }> {
    const page = this.#page;
    if (page === null || this.diagnosis === null) throw new Error('No page has the room open.');
    const isReady = this.diagnosis.phase === 'ready';
    if (!isReady && !this.diagnosis.node?.appliedIndex)
      throw new Error('This profile has no data for the room.');
    const text = isReady ? await page.export().catch(() => null) : null;
    return { text: text ?? (await page.export('local')), isLinearizable: text !== null };
  }

  /**
   * Opens an empty page to serve the room or for a trial, and sends its errors to the log. `#closePages` closes it even
   * if it is still opening.
   */
  async #newPage(source: PageSource): Promise<RoomPage> {
    const opening = source.newPage().then((page) => {
      this.#pages.add(page);
      return page;
    });
    this.#opening = opening.catch(() => undefined);
    const page = await opening;
    if (this.#isStopped) throw new Error('The keeper is stopping.');
    page.onError = (text) => this.#errors.add(page === this.#page ? text : `In the second page: ${text}`);
    return page;
  }

  /** Removes the page's replicas from the room, one for each time that the app has opened it. False: that has failed. */
  #leaveWith(page: RoomPage): Promise<boolean> {
    const leave = async (): Promise<boolean> => {
      for (let count = 0; count < MAX_LEAVES; count += 1)
        if ((await page.leave()) || (await page.poll(0)).kind !== 'open') return true;
      return false;
    };
    return this.inTurn(leave).catch(() => false);
  }

  async #close(page: RoomPage): Promise<void> {
    await page.close();
    this.#pages.delete(page);
  }

  /** Closes the serving page and any page on trial, after a failure or at the stop. */
  async #closePages(): Promise<void> {
    this.#page = null;
    this.diagnosis = null;
    await this.#opening;
    await Promise.all([...this.#pages].map((page) => this.#close(page)));
  }

  /**
   * Watches the page, and each one that replaces it once its trial has closed the old page. Returns after `stop`.
   * Throws when the serving page fails.
   */
  async #serve(first: RoomPage): Promise<void> {
    const plan = new DeployPlan(this.deps);
    for (let page: RoomPage | null = first; page !== null; page = this.#page) {
      try {
        await this.#watch(page, plan);
      } catch (error) {
        // The poll of a page that was replaced or stopped fails because that page closes. The room itself has not
        // failed.
        if (page === this.#page) throw error;
      }
      await this.#trial;
    }
  }

  /**
   * Polls the serving page. After each poll, it reports the state, and starts any backup, trial or check for a deploy
   * that is due. Returns when the page no longer serves the room. Throws if the page fails.
   */
  async #watch(page: RoomPage, plan: DeployPlan): Promise<void> {
    const { clock } = this.deps;
    const since = clock.now();
    for await (const pageState of pollPage(page, this.deps, () => plan.early.maxPollMs)) {
      if (page !== this.#page) return;
      this.diagnosis = pageState.kind === 'open' ? pageState.diagnosis : null;
      this.#isOriginEmpty =
        pageState.kind === 'open' && !pageState.hasUnfinishedOpening && isProfileEmpty(pageState.diagnosis);
      if (pageState.kind !== 'open') {
        // Keep reporting an earlier failure until the room opens, so that retries do not print a state change each
        // time.
        if (!this.#hasFailed) this.#report(STARTING);
        continue;
      }
      const seen = this.#stateOf(page, pageState, clock.now() - since);
      const state = await withLostCopy(seen, pageState.diagnosis, this.deps.backups);
      if (state.state === 'failed') throw new Error(state.message ?? 'The room has stopped.');
      this.#hasFailed = false;
      // Only a page that has lasted resets the backoff, so one that fails soon after each start is retried ever more
      // slowly.
      if (clock.now() - since >= RETRY_MS.most) this.#retries = 0;
      await this.#backUpIfDue(page, pageState.diagnosis);
      const failed = state.state === 'ready' ? this.#failedBackup : null;
      const { url } = this.#source.link;
      plan.setNewLink(url === this.#served.link.url ? null : url);
      this.#report(plan.withDeployState(failed ? { state: 'no-backup', message: failed.message } : state));
      plan.early.onPoll(pageState);
      if (this.#trial !== null || page !== this.#page) continue;
      if (plan.isTrialDue(state) && this.slots.take()) this.#trial = this.#runTrial(page, plan);
      else await plan.check(page);
    }
  }

  /**
   * The state of an open room. Missing actions count as `starting` until the page has an error or the timeout has
   * passed. Actions are functions of the app, which the keeper's page must run.
   */
  #stateOf(page: RoomPage, { diagnosis, roomActions }: OpenRoom, servedMs: number): KeptState {
    const state = stateOf(diagnosis, roomActions);
    if (state.state !== 'no-actions') return state;
    // An app may load its actions late.
    if (page.lastError === null && servedMs < this.deps.timeoutMs) return STARTING;
    return { ...state, message: `${state.message}${lastErrorOf(page)}` };
  }

  /**
   * Loads a second page, which replaces `old` if it works, and closes otherwise. Frees the slot that the caller has
   * taken.
   */
  async #runTrial(old: RoomPage, plan: DeployPlan): Promise<void> {
    const source = this.#source;
    const { link } = source;
    const isMove = !isSameOrigin(source, this.#served);
    let page: RoomPage | null = null;
    try {
      page = await this.#newPage(source);
      await page.load(link, 'trial');
      const movesReplica = (): boolean => isMove && !this.#isOriginEmpty;
      const diagnosis = await verifyTrialPage(page, () => this.diagnosis, this.deps, movesReplica);
      // Allow the new page's actions to commit.
      await page.endTrial();
      if (this.#page !== old) throw new Error('The old page has closed.');
      this.#page = page;
      this.diagnosis = diagnosis;
      plan.onTrialEnd(null, link.url);
      // A backup may still be reading from the old page.
      await this.#lastBackup;
      // Another origin has its own storage, so the room sees two keepers. The old one would keep its vote if it only closed.
      if (isMove && !(await this.#leaveWith(old)))
        // This closes the new page, so `run` starts again at the old origin.
        throw new Error('The old page could not hand over its vote.');
      this.#served = source;
      // The old page hands its vote over before it closes. The app's actions then run in the new leader's page.
      await this.#close(old);
    } catch (error) {
      plan.onTrialEnd(causeOf(error), link.url);
      if (page !== null) await this.#close(page);
    }
    this.slots.release();
    this.#trial = null;
  }

  /**
   * Called after each poll. Writes a due backup if the room is writable, and looks for rollbacks if it may have
   * recovered. A failure is noted for the room's state, and retried after `BACKUP_RETRY_MS`.
   */
  async #backUpIfDue(page: RoomPage, diagnosis: Diagnosis): Promise<void> {
    const { clock, backups } = this.deps;
    if (this.#failedBackup && clock.now() - this.#failedBackup.at < BACKUP_RETRY_MS) return;
    try {
      const mark = recoveryMarkOf(diagnosis);
      const saved = this.#rollbacksSaved;
      if (diagnosis.phase === 'ready' && (await backups.isDue())) await this.backUp();
      else if (this.#failedBackup || saved?.page !== page || saved.mark !== mark)
        await this.inTurn(() => this.#saveRollbacks(page));
      this.#rollbacksSaved = { page, mark };
      this.#failedBackup = null;
    } catch (error) {
      // Poll to rethrow if the page itself has failed. Its replacement then retries the backup without a delay.
      await page.poll(0);
      this.#failedBackup = { at: clock.now(), message: `The backup failed: ${causeOf(error)}` };
    }
  }

  /** Passes a state to `onChange` if it is new. It first adds any lack of disk space, and removes secrets. */
  #report(seen: KeptState): void {
    const { state, message: text } = withDiskSpace(seen, this.deps.diskSpace());
    const message = text && withoutSecrets(text, this.deps.link.secret);
    if (this.#isStopped || (state === this.#state?.state && message === this.#state.message)) return;
    this.#state = { state, message };
    this.deps.onChange(this.#state);
  }
}

function isSameOrigin(one: PageSource, other: PageSource): boolean {
  return new URL(one.link.url).origin === new URL(other.link.url).origin;
}

/**
 * Returns a value that changes when the tab moves or replaces its replica, which can create a rollback. Polls compare
 * this value, because listing the rollbacks would load them all. The next backup saves any that are missed.
 */
function recoveryMarkOf({ phase, name, isForked, node }: Diagnosis): string {
  return [phase, name, isForked, node?.term].join();
}
