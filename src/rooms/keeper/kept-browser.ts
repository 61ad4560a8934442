import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { BrowserContext, BrowserType, CDPSession } from 'playwright';
import { systemClock } from '../../shared/base/clock.ts';
import { SANDBOX_FAILURE } from '../../cli/drive/browser-process.ts';
import { killTreeOf } from '../../cli/drive/process-tree.ts';
import { defaultFlagsOf, keepersFlags } from './browser/browser-flags.ts';
import { withTimeout } from './deadline.ts';
import { endFormerBrowser } from './browser/former-browser.ts';
import { deleteHistory } from './browser/history.ts';
import { NO_SANDBOX } from './browser/installation.ts';
import { ChromiumPage, type RoomPage } from './room-page.ts';
import { causeOf } from './room-state.ts';

export interface KeptBrowserSetup {
  readonly chromium: Pick<BrowserType, 'launch' | 'launchPersistentContext'>;
  readonly executablePath: string;
  /** The absolute path of the profile. The caller must hold the profile's lock. */
  readonly profile: string;
  readonly hasSandbox: boolean;
  readonly timeoutMs: number;
}

interface Running {
  readonly context: BrowserContext;
  readonly session: CDPSession;
  readonly kill: () => void;
}

const START_TIMEOUT_MS = 60_000;
const CLOSE_TIMEOUT_MS = 10_000;

/**
 * The one Chromium in which `tabraft keep` holds all its rooms open. It starts when a page is needed, and again after it
 * has ended. Playwright talks to it through a pipe, so it has no debugging port, and it ends by itself when this process
 * is killed.
 */
export class KeptBrowser {
  #running: Promise<Running> | null = null;
  #flags: string[] | null = null;
  #isClosed = false;

  constructor(private readonly setup: KeptBrowserSetup) {}

  /**
   * Opens an empty page, and grants `origin` durable storage. A browser that fails at this is killed, so the next call
   * gets a new one.
   */
  async newPage(origin: string): Promise<RoomPage> {
    if (this.#isClosed) throw new Error('The keeper is stopping.');
    this.#running ??= this.#launch().catch((error: unknown) => {
      this.#running = null;
      const lacksSandbox = SANDBOX_FAILURE.test(String(error)) || String(error).includes('sandboxing failed');
      throw new Error(lacksSandbox ? NO_SANDBOX : `The browser did not start: ${launchFailureOf(error)}`);
    });
    const { context, session, kill } = await this.#running;
    try {
      // Durable storage asks Chromium not to evict the site's data. The grant lasts as long as its session.
      const grant = session.send('Browser.grantPermissions', { origin, permissions: ['durableStorage'] });
      await withTimeout('browser', START_TIMEOUT_MS, grant);
      const page = await withTimeout('browser', START_TIMEOUT_MS, context.newPage());
      return new ChromiumPage(page, this.setup.timeoutMs, kill);
    } catch (error) {
      kill();
      throw error;
    }
  }

  /**
   * Closes the browser for good, or kills it if it hangs. Then deletes its history, whose addresses contain the rooms'
   * secrets, even if the browser has already ended.
   */
  async close(): Promise<void> {
    this.#isClosed = true;
    const running = await this.#running?.catch(() => null);
    if (running) await withTimeout('browser', CLOSE_TIMEOUT_MS, running.context.close()).catch(running.kill);
    // A browser that is still exiting could write its history again. If the folder stays in use, the next launch cleans up.
    await endFormerBrowser(this.#pidFile, this.#folder, systemClock).then(
      () => deleteHistory(this.#folder),
      () => undefined,
    );
  }

  get #pidFile(): string {
    return join(this.setup.profile, 'browser.pid');
  }

  get #folder(): string {
    return join(this.setup.profile, 'browser');
  }

  /**
   * Starts Chromium, and stores its process id. On Linux, it first waits for the browser with the last stored id, and
   * kills it if it hangs. It ends no other browser, and throws if one still holds Chromium's lock on the folder.
   */
  async #launch(): Promise<Running> {
    const folder = this.#folder;
    await endFormerBrowser(this.#pidFile, folder, systemClock);
    // Delete any history left by a browser that ended without `close`, because it contains the rooms' secrets.
    await deleteHistory(folder);
    const context = await this.#openContext(folder);
    let state = 'starting' as 'starting' | 'running' | 'ended';
    // Forget a browser that ends, so that `newPage` launches another. `newPage` itself forgets a failed start. No
    // `await` may come between the launch and this, or the event could be missed.
    context.once('close', () => {
      if (state === 'running') this.#running = null;
      state = 'ended';
    });
    try {
      const session = await withTimeout('browser', START_TIMEOUT_MS, prepare(context));
      const pid = await withTimeout('browser', START_TIMEOUT_MS, pidOf(session));
      await writeFile(this.#pidFile, String(pid));
      if (state === 'ended') throw new Error('It exited immediately.');
      state = 'running';
      const kill = (): void => {
        // Kill only a running browser. Once it has exited, another process may reuse its id.
        if (state === 'running') killTreeOf(pid);
      };
      return { context, session, kill };
    } catch (error) {
      await context.close();
      throw error;
    }
  }

  /**
   * Launches Chromium on the profile. The flags are computed only once, because reading the defaults starts an extra
   * browser.
   */
  async #openContext(folder: string): Promise<BrowserContext> {
    const { chromium, executablePath, hasSandbox } = this.setup;
    const options = {
      executablePath,
      chromiumSandbox: hasSandbox,
      timeout: START_TIMEOUT_MS,
      // Playwright must not close the browser on a signal, because the command first backs up and closes its rooms.
      handleSIGINT: false,
      handleSIGTERM: false,
      handleSIGHUP: false,
    };
    this.#flags ??= keepersFlags(
      await withTimeout('browser', START_TIMEOUT_MS, defaultFlagsOf(chromium, options)),
    );
    return chromium.launchPersistentContext(folder, {
      ...options,
      args: this.#flags,
      // A service worker would serve the old app after a deploy.
      serviceWorkers: 'block',
      acceptDownloads: false,
      // Reduce animations to save CPU time.
      reducedMotion: 'reduce',
    });
  }
}

/** Opens a DevTools session with a new browser, and closes its initial tab. */
async function prepare(context: BrowserContext): Promise<CDPSession> {
  const session = await context.browser()?.newBrowserCDPSession();
  if (session === undefined) throw new Error('Playwright could not attach to it.');
  // Close the initial blank tab to free its process and memory.
  for (const page of context.pages()) await page.close();
  return session;
}

/** The id of the browser's main process, by which a browser that hangs is killed. */
async function pidOf(session: CDPSession): Promise<number> {
  const processes = await session.send('SystemInfo.getProcessInfo');
  const main = processes.processInfo.find(({ type }) => type === 'browser');
  if (main === undefined) throw new Error('It did not report its process id.');
  return main.id;
}

/** Extracts why the browser did not start: the last line of its stderr, as quoted in Playwright's error. */
function launchFailureOf(error: unknown): string {
  return [...String(error).matchAll(/\[err\] (?:\[.*?\] )?(\P{Cc}+)/gu)].at(-1)?.[1] ?? causeOf(error);
}
