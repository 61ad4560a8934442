import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { BrowserContext, BrowserType, CDPSession } from 'playwright';
import { BROWSER_ARGS } from '../common/system-browsers.mjs';
import { SANDBOX_FAILURE } from '../drive/browser-process.ts';
import { killTreeOf } from '../drive/process-tree.ts';
import { withTimeout } from './deadline.ts';
import { ChromiumPage, type RoomPage } from './room-page.ts';
import { causeOf } from './room-state.ts';

export interface KeptBrowserSetup {
  readonly chromium: Pick<BrowserType, 'launchPersistentContext'>;
  readonly executablePath: string;
  /** An absolute path. The caller holds its lock. */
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
const POLL_MS = 100;
const NO_SANDBOX =
  'Chromium’s sandbox cannot start on this system. Allow user namespaces, or install the system’s Chromium with its sandbox (Debian: chromium-sandbox), and set CHROMIUM_PATH to it.';

/**
 * The one Chromium of all rooms. It starts when a page is needed, and again after it has ended. Playwright talks to it
 * through a pipe, so it has no debugging port, and it ends by itself when this process is killed.
 */
export class KeptBrowser {
  #running: Promise<Running> | null = null;
  #isClosed = false;

  constructor(private readonly setup: KeptBrowserSetup) {}

  /** `origin`: the site whose data the browser must keep. */
  async newPage(origin: string): Promise<RoomPage> {
    if (this.#isClosed) throw new Error('The keeper is stopping.');
    this.#running ??= this.#launch().catch((error: unknown) => {
      this.#running = null;
      const lacksSandbox = SANDBOX_FAILURE.test(String(error)) || String(error).includes('sandboxing failed');
      throw new Error(lacksSandbox ? NO_SANDBOX : `The browser did not start: ${lastWordsIn(error)}`);
    });
    const { context, session, kill } = await this.#running;
    try {
      // A grant lasts as long as its session.
      const grant = session.send('Browser.grantPermissions', { origin, permissions: ['durableStorage'] });
      await withTimeout('browser', START_TIMEOUT_MS, grant);
      const page = await withTimeout('browser', START_TIMEOUT_MS, context.newPage());
      return new ChromiumPage(page, this.setup.timeoutMs, kill);
    } catch (error) {
      kill();
      throw error;
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    const running = await this.#running?.catch(() => null);
    if (running) await withTimeout('browser', CLOSE_TIMEOUT_MS, running.context.close()).catch(running.kill);
  }

  async #launch(): Promise<Running> {
    const { chromium, executablePath, profile, hasSandbox } = this.setup;
    const folder = join(profile, 'browser');
    const pidFile = join(profile, 'browser.pid');
    await endFormerBrowser(pidFile, folder);
    const context = await chromium.launchPersistentContext(folder, {
      executablePath,
      args: [...BROWSER_ARGS],
      chromiumSandbox: hasSandbox,
      timeout: START_TIMEOUT_MS,
      // The command closes its rooms first.
      handleSIGINT: false,
      handleSIGTERM: false,
      handleSIGHUP: false,
      // A service worker would serve the old app after a deploy.
      serviceWorkers: 'block',
      acceptDownloads: false,
      reducedMotion: 'reduce',
    });
    try {
      const session = await withTimeout('browser', START_TIMEOUT_MS, prepare(context));
      const pid = await withTimeout('browser', START_TIMEOUT_MS, pidOf(session));
      await writeFile(pidFile, String(pid));
      let hasEnded = false;
      context.once('close', () => {
        hasEnded = true;
        this.#running = null;
      });
      const kill = (): void => {
        if (!hasEnded) killTreeOf(pid);
      };
      return { context, session, kill };
    } catch (error) {
      await context.close();
      throw error;
    }
  }
}

async function prepare(context: BrowserContext): Promise<CDPSession> {
  const session = await context.browser()?.newBrowserCDPSession();
  if (session === undefined) throw new Error('Playwright gives no access to it.');
  // The first, empty tab has a process of its own.
  for (const page of context.pages()) await page.close();
  return session;
}

async function pidOf(session: CDPSession): Promise<number> {
  const processes = await session.send('SystemInfo.getProcessInfo');
  const main = processes.processInfo.find(({ type }) => type === 'browser');
  if (main === undefined) throw new Error('It does not name its process.');
  return main.id;
}

/**
 * The browser of a killed command may still be closing, or hang. The headless shell would start beside it on the same
 * profile. The command line shows that the id is still that browser's. Only Linux has it in a file.
 */
async function endFormerBrowser(pidFile: string, folder: string): Promise<void> {
  const textOf = (file: string): Promise<string> => readFile(file, 'utf8').catch(() => '');
  const pid = Number(await textOf(pidFile));
  const isRunning = async (): Promise<boolean> =>
    (await textOf(`/proc/${pid}/cmdline`)).includes(`--user-data-dir=${folder}`);
  for (let waitedMs = 0; await isRunning(); waitedMs += POLL_MS) {
    if (waitedMs > START_TIMEOUT_MS) throw new Error(`Process ${pid} still uses the profile.`);
    if (waitedMs > CLOSE_TIMEOUT_MS) killTreeOf(pid);
    await sleep(POLL_MS);
  }
}

/** Playwright's error has the browser's output, whose last line says more than the error's first. */
function lastWordsIn(error: unknown): string {
  return [...String(error).matchAll(/\[err\] (?:\[.*?\] )?(\P{Cc}+)/gu)].at(-1)?.[1] ?? causeOf(error);
}
