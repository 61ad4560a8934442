import type { Release } from './release-tab.ts';
import type { SimBrowser, TabNetwork, Uplink } from './release.ts';

/** The one-way delay within an office. All other links add `INTERNET_MS`. */
const LAN_MS = [1, 6] as const;
const INTERNET_MS = 17;
const FAST_LINE = { mbps: 100, queueMs: 100 };
const SLOW_QUEUE_MS = 500;

/**
 * A simulated network with downlinks and an office. Not every release's simulator has those, so this class builds them
 * from the uplinks and link delays that all have. As a result, all releases run on the same lines.
 */
export class Lines {
  readonly network: TabNetwork;
  readonly #browsers: SimBrowser[] = [];
  readonly #downlinks = new Map<SimBrowser, Uplink>();
  #office: { readonly browsers: readonly SimBrowser[]; readonly uplink: Uplink } | null = null;
  /** The receiver of each pipe. Null: the signaling server. */
  readonly #receivers = new WeakMap<object, SimBrowser | null>();

  constructor(
    private readonly release: Release,
    seed: number,
  ) {
    this.network = new release.TabNetwork({ seed, networkMs: LAN_MS });
  }

  /** Adds a device with a fast line to the internet. */
  addBrowser(): SimBrowser {
    const browser = new this.release.SimBrowser(this.network.time, this.network.options.diskMs);
    for (const other of [...this.#browsers, 'server' as const]) browser.linkDelaysMs.set(other, INTERNET_MS);
    this.#browsers.push(browser);
    const { uplink } = browser;
    const send = uplink.send.bind(uplink);
    uplink.limit = FAST_LINE;
    uplink.send = (pipe, bytes, onSent) => {
      const lines = this.#linesBetween(browser, this.#receiverOf(pipe));
      send(pipe, bytes, () => sendThrough(lines, pipe, bytes, onSent));
    };
    return browser;
  }

  limitUplink(browser: SimBrowser, mbps: number): void {
    browser.uplink.limit = { mbps, queueMs: SLOW_QUEUE_MS };
  }

  /** Limits what the browser receives over WebRTC. The backlog stays in the senders' buffers, as it does with SCTP. */
  limitDownlink(browser: SimBrowser, mbps: number): void {
    this.#downlinks.set(browser, this.#slowLine(mbps));
  }

  /** Puts the browsers on one LAN, behind a shared uplink. */
  formOffice(browsers: readonly SimBrowser[], mbps: number): void {
    this.#office = { browsers, uplink: this.#slowLine(mbps) };
    for (const one of browsers) for (const other of browsers) one.linkDelaysMs.delete(other);
  }

  /** Throws if a downlink has carried nothing. That would mean that the simulator has changed, and now bypasses it. */
  assertUsed(): void {
    for (const { sentBytes } of this.#downlinks.values())
      if (sentBytes === 0) throw new Error('a limited downlink carried no data');
  }

  #slowLine(mbps: number): Uplink {
    const line = new this.release.Uplink(this.network.time);
    line.limit = { mbps, queueMs: SLOW_QUEUE_MS };
    return line;
  }

  /** The lines that a message crosses after the sender's own uplink. */
  #linesBetween(sender: SimBrowser, receiver: SimBrowser | null): Uplink[] {
    const office = this.#office;
    const isInOffice = (browser: SimBrowser | null): boolean =>
      browser !== null && office?.browsers.includes(browser) === true;
    const lines: Uplink[] = [];
    if (office !== null && isInOffice(sender) && !isInOffice(receiver)) lines.push(office.uplink);
    const downlink = receiver === null ? undefined : this.#downlinks.get(receiver);
    if (downlink !== undefined) lines.push(downlink);
    return lines;
  }

  #receiverOf(pipe: object): SimBrowser | null {
    if (!this.#receivers.has(pipe)) {
      const end = [...this.network.links.connections.values()].find(({ channels }) =>
        [...channels.values()].some(({ incoming }) => incoming === pipe),
      );
      this.#receivers.set(pipe, end?.browser ?? null);
    }
    return this.#receivers.get(pipe) ?? null;
  }
}

function sendThrough(
  [line, ...rest]: readonly Uplink[],
  pipe: object,
  bytes: number,
  onSent: () => void,
): void {
  if (line === undefined) onSent();
  else line.send(pipe, bytes, () => sendThrough(rest, pipe, bytes, onSent));
}
