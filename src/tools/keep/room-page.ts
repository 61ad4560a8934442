import type { Page, Response } from 'playwright';
import type { Consistency } from '../../cluster/index.ts';
import { KEEPER_HOOK } from '../../cluster/keep.ts';
import { withTimeout } from './deadline.ts';
import { digestsOf, type CodeFile } from './deploys.ts';
import type { RoomLink } from './links.ts';
import { installAgent, stopOlderLibrary, type AgentOrders, type PageState } from './page-agent.ts';
import { causeOf } from './room-state.ts';
import { eraseRoom, listRooms } from './stored-rooms.ts';

/** The app's page with one room. Each call has a deadline. */
export interface RoomPage {
  /** The HTML, and the scripts of its own site that the page has loaded. */
  readonly code: readonly CodeFile[];
  /** The last uncaught error of the app, or the last script that its server has refused. */
  readonly lastError: string | null;
  load(link: RoomLink, purpose: AgentOrders['purpose']): Promise<void>;
  look(waitMs: number): Promise<PageState>;
  /** `local` needs no quorum. */
  export(consistency?: Consistency): Promise<string>;
  /** Returns the new room's invitation. */
  restore(backup: Buffer): Promise<string>;
  /** Deletes this browser's copies of a room of the app, and asks no member. It needs the purpose `restore`. */
  erase(secret: string): Promise<void>;
  /** The secrets of the app's rooms in this browser. It needs the purpose `restore`. */
  storedRooms(): Promise<string[]>;
  leave(): Promise<void>;
  /** It never rejects. */
  close(): Promise<void>;
}

/** Exports, restores and the start of a node take time in proportion to the data. They get this many timeouts. */
export const BULK_FACTOR = 10;
const CHUNK_BYTES = 1 << 20;
const GOODBYE_MS = 3000;
const MAX_CODE_FILES = 500;

export class ChromiumPage implements RoomPage {
  code: CodeFile[] = [];
  lastError: string | null = null;

  /** `onStuck`: the browser has not closed the page. */
  constructor(
    private readonly page: Page,
    private readonly timeoutMs: number,
    private readonly onStuck: () => void,
  ) {
    page.on('pageerror', (error) => (this.lastError = causeOf(error)));
  }

  async load({ url, secret }: RoomLink, purpose: AgentOrders['purpose']): Promise<void> {
    const { page } = this;
    const { origin } = new URL(url);
    // The body of a response is gone once the page has navigated.
    page.on('response', (response) => void this.#record(response, origin).catch(() => undefined));
    await this.#ask(this.#prepare({ hook: KEEPER_HOOK, origin, secret, purpose }));
    const response = await page
      .goto(url, { waitUntil: 'commit', timeout: this.timeoutMs })
      .catch((error: unknown) => {
        throw new Error(`The page cannot be loaded: ${causeOf(error)}`);
      });
    if (response?.ok() === false)
      throw new Error(`The app’s server answers with status ${response.status()}.`);
  }

  async #prepare(orders: AgentOrders): Promise<void> {
    await this.page.addInitScript(installAgent, orders);
    await this.page.addInitScript<undefined>(stopOlderLibrary);
    const session = await this.page.context().newCDPSession(this.page);
    // A cached script would hide a deploy.
    await session.send('Network.clearBrowserCache');
  }

  async #record(response: Response, origin: string): Promise<void> {
    const url = response.url();
    const kind = response.request().resourceType();
    if (kind !== 'document' && kind !== 'script') return;
    if (kind === 'script' && response.status() >= 400)
      this.lastError = `The script ${new URL(url).pathname} has status ${response.status()}.`;
    if (!response.ok() || !url.startsWith(`${origin}/`) || response.frame() !== this.page.mainFrame()) return;
    if (kind === 'document') this.code = [];
    const { code } = this;
    const digests = digestsOf(kind, await response.body());
    if (code.length < MAX_CODE_FILES && !code.some((file) => file.url === url))
      code.push({ url, kind, digests });
  }

  async look(waitMs: number): Promise<PageState> {
    try {
      return await this.#ask(
        this.page.evaluate((ms) => tabraftKeeper.look(ms), waitMs),
        waitMs + this.timeoutMs,
      );
    } catch (error) {
      // The app may reload or redirect its page.
      if (causeOf(error).includes('context was destroyed')) return { kind: 'no-room' };
      throw error;
    }
  }

  export(consistency: Consistency = 'linearizable'): Promise<string> {
    return this.#ask(this.#export(consistency), BULK_FACTOR * this.timeoutMs);
  }

  /** A backup travels in chunks, because the size of a message to or from the browser is limited. */
  async #export(consistency: Consistency): Promise<string> {
    const options = { invitations: true, consistency, timeoutMs: this.timeoutMs };
    const reader = await this.page.evaluateHandle(async (given) => {
      const backup = await tabraftKeeper.room().export(given);
      return backup.stream().pipeThrough(new TextDecoderStream()).getReader();
    }, options);
    try {
      let text = '';
      for (;;) {
        const chunk = await reader.evaluate((stream) => stream.read());
        if (chunk.done) return text;
        text += chunk.value;
      }
    } finally {
      await reader.dispose();
    }
  }

  restore(backup: Buffer): Promise<string> {
    return this.#ask(this.#restore(backup), BULK_FACTOR * this.timeoutMs);
  }

  async #restore(backup: Buffer): Promise<string> {
    const chunks = await this.page.evaluateHandle((): BlobPart[] => []);
    for (let at = 0; at < backup.length; at += CHUNK_BYTES)
      await chunks.evaluate(
        (all, base64) => all.push(Uint8Array.from(atob(base64), (char) => char.charCodeAt(0))),
        backup.toString('base64', at, at + CHUNK_BYTES),
      );
    return chunks.evaluate((all) => tabraftKeeper.restore(new Blob(all)));
  }

  erase(secret: string): Promise<void> {
    return this.#ask(eraseRoom(this.page, secret), BULK_FACTOR * this.timeoutMs);
  }

  storedRooms(): Promise<string[]> {
    return this.#ask(listRooms(this.page));
  }

  leave(): Promise<void> {
    return this.#ask(
      this.page.evaluate(() => tabraftKeeper.room().leave()),
      BULK_FACTOR * this.timeoutMs,
    );
  }

  async close(): Promise<void> {
    // A goodbye frees the tab's locks at once. A broken page cannot say it.
    await this.#ask(
      this.page.evaluate(() => tabraftKeeper.room().close()),
      GOODBYE_MS,
    ).catch(() => undefined);
    await this.#ask(this.page.close()).catch(this.onStuck);
  }

  async #ask<T>(work: Promise<T>, timeoutMs = this.timeoutMs): Promise<T> {
    try {
      return await withTimeout('page', timeoutMs, work);
    } catch (error) {
      if (/(?:Target|Page) crashed/.test(causeOf(error)))
        throw new Error('The page has crashed.', { cause: error });
      if (causeOf(error).includes('browser has been closed'))
        throw new Error('The browser has ended, or closed the page.', { cause: error });
      throw error;
    }
  }
}
