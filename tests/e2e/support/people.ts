import { cp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { chromium, type BrowserContext, type Page } from '@playwright/test';
import { findHeadlessShell } from '../../../scripts/browser.mjs';
import { AppTab, test as base, type Driven } from './app-site.ts';
import { LAUNCH } from './launch.ts';

export type PersonTab = AppTab<Page & Driven>;

declare global {
  /** The page does not receive a Raft message that contains all of these texts. */
  var lostIfItNames: readonly string[] | undefined;
}

const ONE_WAY_MS = 40;

/** Runs in the page. It delays all that the page sends over WebRTC, and loses what the test asks it to. */
function emulateNetwork(oneWayMs: number): void {
  /* oxlint-disable typescript/unbound-method -- each is called with its own `this` */
  const { postMessage } = MessagePort.prototype;
  const { send } = RTCDataChannel.prototype;
  const { createDataChannel } = RTCPeerConnection.prototype;
  /* oxlint-enable typescript/unbound-method */

  // The channels stay in the page, as in a browser that cannot transfer them to a worker.
  MessagePort.prototype.postMessage = function (...given: [unknown, unknown?]) {
    const [, transfer] = given;
    if (Array.isArray(transfer) && transfer.some((each) => each instanceof RTCDataChannel))
      throw new DOMException('The channel stays in the page.', 'DataCloneError');
    Reflect.apply(postMessage, this, given);
  };
  RTCDataChannel.prototype.send = function (data: unknown) {
    const copy = structuredClone(data);
    setTimeout(() => {
      if (this.readyState === 'open') Reflect.apply(send, this, [copy]);
    }, oneWayMs);
  };
  RTCPeerConnection.prototype.createDataChannel = function (...given) {
    const channel = createDataChannel.apply(this, given);
    channel.addEventListener('message', (event) => {
      if (channel.label !== 'raft' || globalThis.lostIfItNames === undefined) return;
      const text = new TextDecoder('latin1').decode(event.data as ArrayBuffer);
      if (lostIfItNames?.every((name) => text.includes(name))) event.stopImmediatePropagation();
    });
    return channel;
  };
}

/** Somebody with a browser process and a profile on disk. A round trip to anybody else takes 80 ms. */
export class Person {
  #browser: BrowserContext | null = null;

  constructor(
    private readonly profile: string,
    private readonly url: string,
  ) {}

  /** Launches the browser unless it runs. */
  async newPage(): Promise<Page & Driven> {
    this.#browser ??= await chromium.launchPersistentContext(this.profile, {
      ...LAUNCH,
      executablePath: findHeadlessShell() ?? LAUNCH.executablePath,
    });
    const page = await this.#browser.newPage();
    await page.addInitScript(emulateNetwork, ONE_WAY_MS);
    await page.goto(this.url);
    return page;
  }

  async newTab(): Promise<PersonTab> {
    return new AppTab(await this.newPage());
  }

  /** Replaces the profile by another person's, as a backup program does. Both browsers must have quit. */
  async takeProfileOf(other: Person): Promise<void> {
    await rm(this.profile, { recursive: true, force: true });
    await cp(other.profile, this.profile, { recursive: true, verbatimSymlinks: true });
  }

  /** Ends the browser's process. */
  async quit(): Promise<void> {
    await this.#browser?.close();
    this.#browser = null;
  }
}

export interface People {
  readonly ada: Person;
  readonly bob: Person;
  readonly cleo: Person;
}

export const test = base.extend<{ people: People }>({
  people: async ({ profile, site }, use) => {
    const person = (name: string): Person => new Person(join(profile, name), site.url);
    const people = { ada: person('ada'), bob: person('bob'), cleo: person('cleo') };
    await use(people);
    await Promise.all(Object.values(people).map((each) => each.quit()));
  },
});
