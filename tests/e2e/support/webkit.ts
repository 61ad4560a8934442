import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { findFreePort } from '../../support/free-port.ts';
import type { Driven } from './app-site.ts';
import { expect } from './fixtures.ts';

/** WebKitGTK's own browser. Undefined: Debian's `webkit2gtk-driver` or `xvfb` is not installed. */
export const webKitPath = ((): string | undefined => {
  const script = 'command -v WebKitWebDriver xvfb-run >/dev/null && ls /usr/lib/*/webkit2gtk-4.*/MiniBrowser';
  try {
    return execFileSync('bash', ['-c', script], {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
    }).split('\n')[0];
  } catch {
    return undefined;
  }
})();

const TIMEOUT_MS = 120_000;

/** A WebKit with one profile. Playwright drives only a WebKit of its own, so this speaks WebDriver. */
export class WebKit {
  #session = '';
  /** WebDriver has one current tab, so commands must not interleave. */
  #last: Promise<unknown> = Promise.resolve();
  /** Stays open, because the session ends with its last tab. */
  #blank = '';

  private constructor(
    private readonly driver: ChildProcess,
    private readonly url: string,
  ) {}

  static async launch(): Promise<WebKit> {
    const port = await findFreePort();
    // Its own process group lets one signal end the display, the driver and the browser.
    const driver = spawn('xvfb-run', ['-a', 'WebKitWebDriver', `--port=${port}`], {
      stdio: 'ignore',
      detached: true,
      env: { ...process.env, WEBKIT_DISABLE_COMPOSITING_MODE: '1' },
    });
    const webKit = new WebKit(driver, `http://127.0.0.1:${port}`);
    try {
      await webKit.#start();
      return webKit;
    } catch (error) {
      await webKit.close();
      throw error;
    }
  }

  async #start(): Promise<void> {
    const isUp = () =>
      fetch(`${this.url}/status`).then(
        ({ ok }) => ok,
        () => false,
      );
    await expect.poll(isUp, { timeout: TIMEOUT_MS, intervals: [50] }).toBe(true);
    const options = { binary: webKitPath, args: ['--automation'] };
    const alwaysMatch = { 'webkitgtk:browserOptions': options, timeouts: { script: TIMEOUT_MS } };
    const { sessionId } = await this.#send<{ sessionId: string }>('POST', '/session', {
      capabilities: { alwaysMatch },
    });
    this.#session = `/session/${sessionId}`;
    this.#blank = await this.#send('GET', '/window');
  }

  async newPage(url: string): Promise<Driven> {
    const { handle } = await this.#inTab<{ handle: string }>(this.#blank, 'POST', '/window/new', {
      type: 'tab',
    });
    await this.#inTab(handle, 'POST', '/url', { url });
    return {
      evaluate: (script, given) =>
        this.#inTab(handle, 'POST', '/execute/sync', {
          script: `return (${String(script)})(arguments[0]);`,
          args: [given],
        }),
      close: () => this.#inTab(handle, 'DELETE', '/window'),
    };
  }

  async close(): Promise<void> {
    const { pid, exitCode } = this.driver;
    if (pid === undefined || exitCode !== null) return;
    process.kill(-pid, 'SIGTERM');
    await once(this.driver, 'exit');
  }

  #inTab<T>(handle: string, method: string, path: string, body?: object): Promise<T> {
    const result = this.#last.then(async () => {
      await this.#send('POST', '/window', { handle });
      return this.#send<T>(method, path, body);
    });
    this.#last = result.catch(() => undefined); // the caller gets the error through `result`
    return result;
  }

  async #send<T>(method: string, path: string, body?: object): Promise<T> {
    const response = await fetch(this.url + this.#session + path, {
      method,
      ...(body && { body: JSON.stringify(body) }),
    });
    const { value } = (await response.json()) as { value: T };
    if (!response.ok) throw new Error(`WebKit: ${method} ${path}: ${JSON.stringify(value)}`);
    return value;
  }
}
