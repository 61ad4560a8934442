import type { CDPSession, ConsoleMessage, Page } from 'playwright';
import type { Consistency } from '../library/index.ts';
import { KEEPER_HOOK, REQUEST_TOPIC, SEAM, VERSION_KEY } from '../library/keep.ts';
import { withTimeout } from './deadline.ts';
import { takeText } from './page/blob-text.ts';
import type { CodeFile, LoadedPage, ServedFile } from './page/deploys.ts';
import type { RoomLink } from './links.ts';
import { installActionsAgent } from './page/page-actions.ts';
import { installAgent, type AgentOptions, type PageState } from './page/page-agent.ts';
import { PageCode } from './page/page-code.ts';
import { collectGarbageIfDue, countDownloads, freeDebugData } from './page/page-memory.ts';
import { withRollbacks, type PageRollback } from './page/page-rollbacks.ts';
import { fakeServiceWorker, muteConsole } from './page/page-shims.ts';
import { causeOf } from './room-state.ts';
import { eraseRoom, listRooms } from './page/stored-rooms.ts';

/**
 * A browser page in which `tabraft keep` runs an app with one room. Each call has a deadline. The page is a *keeper*: a
 * member that stays open and takes the votes. *Actions* are functions of the app that one tab runs for all.
 */
export interface RoomPage extends LoadedPage {
  /** The last uncaught error of the app, or the last script that its server has refused. */
  readonly lastError: string | null;
  /** Gets each new `lastError`, each error in the page's console, and the library's warnings. */
  onError: (message: string) => void;
  /**
   * Navigates to the link. `keep`: the page serves the room as a keeper. `trial`: it tries a new deploy, and its
   * actions commit nothing yet. `leave`: it opens the room only to leave it. `restore`: it does not open the room, and
   * only restores, lists or deletes rooms.
   */
  load(link: RoomLink, purpose: AgentOptions['purpose']): Promise<void>;
  /** Allows a page that was loaded with the purpose `trial` to commit actions. */
  endTrial(): Promise<void>;
  /** Returns the page's state once it has changed since the last poll, or after `waitMs`. */
  poll(waitMs: number): Promise<PageState>;
  /** Returns the text of a backup. `local` needs no quorum. */
  export(consistency?: Consistency): Promise<string>;
  /** Loads the room's rollbacks in the page. They can be read until `use` has finished. */
  withRollbacks<T>(use: (rollbacks: PageRollback[]) => Promise<T>): Promise<T>;
  /** Creates a new room from a backup, and returns its invitation. It needs the purpose `restore`. */
  restore(backup: Buffer): Promise<string>;
  /** Deletes this browser's replicas of a room without contacting other members. Requires the purpose `restore`. */
  erase(secret: string): Promise<void>;
  /** The secrets of the app's rooms in this browser. It needs the purpose `restore`. */
  storedRooms(): Promise<string[]>;
  /**
   * Hands the keeper's vote to the other members, and removes it from the room, for `--release`. Rejects if that fails.
   * Resolves with whether the library has deleted the browser's last replica of the room.
   */
  leave(): Promise<boolean>;
  /** Closes the page. It never rejects, and is safe to call more than once. */
  close(): Promise<void>;
}

/**
 * The factor by which the timeout is multiplied for slow calls. Exports, restores and the start of a node take time in
 * proportion to the data. `erase` waits for the room's tabs to close, and for the disk. `leave` waits for other members
 * over the network.
 */
export const BULK_FACTOR = 10;
const CHUNK_BYTES = 1 << 20;
const GOODBYE_MS = 3000;
const FREE_EVERY_MS = 2000;
/**
 * Matches console errors about failed requests. They are not logged, because the room's state reports those that
 * matter.
 */
const NETWORK_NOISE = /^(?:Failed to load resource|WebSocket connection to)/;
const STACK_FRAME = /\n {4}at .*/g;

/**
 * A `RoomPage` on Playwright. It injects scripts into the app's page, and calls them as `tabraftKeeper` and
 * `tabraftActions`.
 */
export class ChromiumPage implements RoomPage {
  lastError: string | null = null;
  onError: (message: string) => void = () => undefined;
  #loaded: { readonly session: CDPSession; readonly code: PageCode } | null = null;
  #isOnTrial = false;
  #freedAt = -Infinity;
  #closing: Promise<void> | null = null;

  /** `onStuck` is called if the browser fails to close the page. */
  constructor(
    private readonly page: Page,
    private readonly timeoutMs: number,
    private readonly onStuck: () => void,
  ) {
    page.on('pageerror', (error) => this.#onFailure(causeOf(error)));
    page.on('console', (message) => this.#onConsole(message));
  }

  get code(): readonly CodeFile[] {
    return this.#loaded?.code.files ?? [];
  }

  #onFailure(message: string): void {
    this.lastError = message;
    this.onError(message);
  }

  /** Passes the console's errors and the library's warnings to `onError`, without stack traces. */
  #onConsole(message: ConsoleMessage): void {
    // Dispose of the handles, which would keep the logged objects alive in the page or worker.
    for (const handle of message.args()) handle.dispose().catch(() => undefined);
    const text = message.text();
    const isError = message.type() === 'error' && !NETWORK_NOISE.test(text);
    if (isError || text.startsWith('tabraft: ')) this.onError(text.replaceAll(STACK_FRAME, ''));
  }

  async load({ url, secret }: RoomLink, purpose: AgentOptions['purpose']): Promise<void> {
    this.#isOnTrial = purpose === 'trial';
    await this.#withDeadline(
      this.#prepare({ hook: KEEPER_HOOK, origin: new URL(url).origin, secret, purpose }),
    );
    // `commit` waits only for the server's response. The caller's polls find out whether the app starts.
    const response = await this.page
      .goto(url, { waitUntil: 'commit', timeout: this.timeoutMs })
      .catch((error: unknown) => {
        throw new Error(`The page cannot be loaded: ${causeOf(error)}`);
      });
    if (response?.ok() === false) throw new Error(`The app’s server returned status ${response.status()}.`);
  }

  /**
   * Before the navigation: injects the scripts, and begins to record the page's code, by which deploys are detected.
   */
  async #prepare(options: AgentOptions): Promise<void> {
    const { page } = this;
    await page.addInitScript(installAgent, options);
    await page.addInitScript(installActionsAgent, {
      seam: SEAM.description ?? '',
      versionKey: VERSION_KEY,
      requestTopic: REQUEST_TOPIC,
    });
    for (const script of [muteConsole, fakeServiceWorker, countDownloads])
      await page.addInitScript<undefined>(script);
    const session = await page.context().newCDPSession(page);
    const code = new PageCode(session, options.origin, (message) => this.#onFailure(message));
    this.#loaded = { session, code };
    await code.start();
  }

  /** Returns the page's state. Because it is called regularly, it also frees the memory that the page accumulates. */
  async poll(waitMs: number): Promise<PageState> {
    if (this.#loaded !== null && performance.now() - this.#freedAt >= FREE_EVERY_MS) {
      this.#freedAt = performance.now();
      freeDebugData(this.page, this.#loaded.session);
      collectGarbageIfDue(this.#loaded.session).catch(() => undefined);
    }
    const polling = this.page.evaluate(
      ({ ms, isOnTrial }) => {
        // Each poll releases the actions, because the injected script holds them again if the page reloads after its
        // trial.
        if (!isOnTrial) tabraftActions.release();
        return tabraftKeeper.poll(ms);
      },
      { ms: waitMs, isOnTrial: this.#isOnTrial },
    );
    try {
      return await this.#withDeadline(polling, waitMs + this.timeoutMs);
    } catch (error) {
      // The app may reload or redirect its page. That is not a failure, because the next document can open the room.
      if (causeOf(error).includes('context was destroyed')) return { kind: 'no-room' };
      throw error;
    }
  }

  async endTrial(): Promise<void> {
    this.#isOnTrial = false;
    await this.poll(0);
  }

  /**
   * Requests a file for the check for deploys. The outer deadline is longer, so that a slow server is not blamed on the
   * page.
   */
  async fetch(url: string, headers: Record<string, string>): Promise<ServedFile> {
    if (this.#loaded === null) throw new Error('The page is not loaded.');
    return this.#withDeadline(this.#loaded.code.fetch(url, headers, this.timeoutMs), 2 * this.timeoutMs);
  }

  export(consistency: Consistency = 'linearizable'): Promise<string> {
    return this.#withDeadline(this.#export(consistency), BULK_FACTOR * this.timeoutMs);
  }

  async #export(consistency: Consistency): Promise<string> {
    // Include the invitations, so that guest links still work after a restore.
    const options = { invitations: true, consistency, timeoutMs: this.timeoutMs };
    return takeText(await this.page.evaluateHandle((given) => tabraftKeeper.room().export(given), options));
  }

  withRollbacks<T>(use: (rollbacks: PageRollback[]) => Promise<T>): Promise<T> {
    return this.#withDeadline(withRollbacks(this.page, use), BULK_FACTOR * this.timeoutMs);
  }

  restore(backup: Buffer): Promise<string> {
    return this.#withDeadline(this.#restore(backup), BULK_FACTOR * this.timeoutMs);
  }

  /**
   * Sends the backup to the page in chunks, creates the room there, and closes it once it is ready. The room stays in
   * the browser's storage, and another page serves it later.
   */
  async #restore(backup: Buffer): Promise<string> {
    const chunks = await this.page.evaluateHandle((): BlobPart[] => []);
    for (let at = 0; at < backup.length; at += CHUNK_BYTES)
      await chunks.evaluate(
        (all, base64) => all.push(Uint8Array.from(atob(base64), (char) => char.charCodeAt(0))),
        backup.toString('base64', at, at + CHUNK_BYTES),
      );
    return chunks.evaluate(async (all) => {
      const room = await tabraftKeeper.pendingOpening().restore(new Blob(all));
      await room.ready();
      await room.close();
      return room.invitation;
    });
  }

  erase(secret: string): Promise<void> {
    return this.#withDeadline(eraseRoom(this.page, secret), BULK_FACTOR * this.timeoutMs);
  }

  storedRooms(): Promise<string[]> {
    return this.#withDeadline(listRooms(this.page));
  }

  leave(): Promise<boolean> {
    return this.#withDeadline(this.#leave(), BULK_FACTOR * this.timeoutMs);
  }

  /**
   * Leaves the room, and returns whether its last replica was deleted. `leave()` can resolve without deleting it, as
   * for the room's last member, so this checks whether the room is still listed.
   */
  async #leave(): Promise<boolean> {
    // Ask the room for its secret, because after a recovery it differs from the link's.
    const secret = await this.page.evaluate(() => tabraftKeeper.room().invitation.slice('#c='.length));
    const before = await listRooms(this.page);
    await this.page.evaluate(() => tabraftKeeper.room().leave());
    return before.includes(secret) && !(await listRooms(this.page)).includes(secret);
  }

  close(): Promise<void> {
    return (this.#closing ??= this.#close());
  }

  /** Closes the room, and then the page. Calls `onStuck` if the page does not close. */
  async #close(): Promise<void> {
    // Closing the room hands the vote to another page of this browser, if any, and frees the tab's locks at once.
    // It fails if the page is broken or has no open room.
    await this.#withDeadline(
      this.page.evaluate(() => tabraftKeeper.room().close()),
      GOODBYE_MS,
    ).catch(() => undefined);
    await this.#withDeadline(this.page.close()).catch(this.onStuck);
  }

  /**
   * Awaits a call to the page with a timeout. Rewords Playwright's errors about a crashed page or browser for the log.
   */
  async #withDeadline<T>(work: Promise<T>, timeoutMs = this.timeoutMs): Promise<T> {
    try {
      return await withTimeout('page', timeoutMs, work);
    } catch (error) {
      if (/(?:Target|Page) crashed/.test(causeOf(error)))
        throw new Error('The page has crashed.', { cause: error });
      if (causeOf(error).includes('browser has been closed'))
        throw new Error('The browser exited or closed the page.', { cause: error });
      throw error;
    }
  }
}
