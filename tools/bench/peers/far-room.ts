import type { Page } from 'playwright';
import { emulateLink, HOME_LINE, openHomeLine } from '../distance.ts';
import type { FarServer } from '../far-server.ts';
import { forceTurn } from '../force-turn.ts';
import type { Testbed } from '../testbed.ts';
import type { ComparedApp } from './build.ts';
import type { SocketServer } from './servers.ts';

export interface Device {
  readonly page: Page;
  /** What all servers have sent to it. */
  downloadedBytes(): number;
  /** Drops all its packets from now on. Its connections stay open. */
  silence(): Promise<void>;
}

/** The devices of one room. Each has a browser context with an empty cache, and a line of its own. `await using` closes them. */
export class FarRoom {
  readonly #name = crypto.randomUUID();
  readonly #pages: Page[] = [];
  readonly #lines: FarServer[] = [];

  /** `path`: how two devices reach each other. `server`: the peer's own. */
  constructor(
    private readonly testbed: Testbed,
    private readonly path: 'direct' | 'relay',
    private readonly server?: SocketServer,
  ) {}

  /** Opens the app on a new device. `suffix` ends the address, after its query. */
  async visit(app: ComparedApp, suffix = '', path = this.path): Promise<Device> {
    const files = await this.#openLine(Number(new URL(await this.testbed.urlOf('peers')).port));
    const socket = this.server ? await this.#openLine(this.server.port) : files;
    const lines = [...new Set([files, socket])];
    const page = await (await this.testbed.browser()).newPerson();
    this.#pages.push(page);
    const session = await page.context().newCDPSession(page);
    await (path === 'direct' ? emulateLink(session, HOME_LINE) : page.addInitScript(forceTurn));
    const url = `http://localhost:${files.port}/${app}/?room=${this.#name}&socket=${socket.port}${suffix}`;
    await page.goto(url, { waitUntil: 'domcontentloaded' });
    return {
      page,
      downloadedBytes: () => lines.reduce((sum, line) => sum + line.passed().sentBytes, 0),
      silence: async () => {
        for (const line of lines) line.cut();
        await emulateLink(session, { ...HOME_LINE, lossPercent: 100 });
      },
    };
  }

  async #openLine(port: number): Promise<FarServer> {
    const line = await openHomeLine(port);
    this.#lines.push(line);
    return line;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // Closing a page fails if the browser has ended.
    await Promise.allSettled(this.#pages.map((page) => page.context().close()));
    for (const line of this.#lines) await line[Symbol.asyncDispose]();
  }
}
