import { MAX_WIRE_CHARS, type GuestNetworkOptions, type Wire } from '../../../cluster/extend.ts';
import { assert } from '../../../core/assert.ts';
import type { SimBrowser } from './browser.ts';
import type { End, Paths, SimPath } from './paths.ts';
import { Pipe } from './pipe.ts';
import type { Thread } from './thread.ts';
import type { Span } from './virtual-time.ts';

/** WebRTC takes this long to connect after `admit`. */
const UPGRADE_MS = 300;
/** How often a wire through the server tries WebRTC. */
const RETRY_MS = 15_000;
/** `admit` waits this long for WebRTC if `relay` is off. */
const ADMIT_MS = 10_000;
/** A wire that has carried nothing for this long is lost. Its owner must notice the silence much earlier. */
const SILENCE_MS = 60_000;

/** A page that listens or searches. */
export interface Party {
  readonly page: Thread;
  readonly browser: SimBrowser;
  readonly options: GuestNetworkOptions;
}

export interface WireWorld {
  readonly paths: Paths;
  delayOn(path: SimPath): Span;
  /** Sees each text when it is sent. */
  onText(text: string, from: SimWire, to: SimWire): void;
}

/** The handshake of a wire crosses the server even if `relay` is off, so the path does not depend on that option. */
export function endOf({ page, browser, options: { signalingUrl } }: Party): End {
  const state = { isClosed: false, hasLeftRoom: false, isBlocked: () => false };
  return { self: '', page, browser, options: { signalingUrl }, ...state };
}

/** One end of a `WirePair`. */
export class SimWire implements Wire {
  onText: (text: string) => void = () => undefined;
  onPath: () => void = () => undefined;
  onClose: () => void = () => undefined;
  isClosed = false;

  constructor(
    private readonly pair: WirePair,
    readonly party: Party,
    readonly role: 'guest' | 'member',
    readonly incoming: Pipe,
    public path: SimPath,
  ) {
    incoming.receiver = party.page;
  }

  get peer(): SimWire {
    return this.role === 'guest' ? this.pair.member : this.pair.guest;
  }

  send(text: string): void {
    assert(!/\p{Surrogate}/u.test(text), 'the text of a wire has no lone surrogate');
    if (this.isClosed || !this.party.page.isAlive) return;
    if (text.length > MAX_WIRE_CHARS) {
      this.pair.break();
      return;
    }
    const { peer } = this;
    this.pair.world.onText(text, this, peer);
    peer.incoming.send(() => {
      if (!peer.isClosed) peer.onText(text);
    });
  }

  admit(): Promise<boolean> {
    // A guest cannot make the member look for a path.
    return this.role === 'member' ? this.pair.admit() : Promise.resolve(false);
  }

  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    const { peer } = this;
    peer.incoming.send(() => peer.onLost());
  }

  onLost(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.onClose();
  }
}

/** A connection between a guest and a member. A fault delays its texts or closes it, but never skips a text. */
export class WirePair {
  readonly guest: SimWire;
  readonly member: SimWire;
  path: SimPath;
  #isBroken = false;
  #upAt: number;
  #upgradeAt = Infinity;
  #admission: { readonly until: number; settle(isAllowed: boolean): void }[] = [];
  readonly #ends: readonly [End, End];
  /** Both pipes read it, and it changes with the path. */
  readonly #delayMs: [number, number];

  /** `accept` runs in the member's page. False: the handshake fails. */
  constructor(
    readonly world: WireWorld,
    guest: Party,
    member: Party,
    accept: (wire: SimWire) => boolean,
  ) {
    const { time } = guest.page;
    this.path = guest.browser === member.browser ? 'local' : 'server';
    this.#ends = [endOf(guest), endOf(member)];
    this.#upAt = time.now;
    this.#delayMs = [...world.delayOn(this.path)];
    const createPipe = (): Pipe =>
      new Pipe(time, this.#delayMs, () => this.#carries(this.path), [guest.browser, member.browser]);
    this.guest = new SimWire(this, guest, 'guest', createPipe(), this.path);
    this.member = new SimWire(this, member, 'member', createPipe(), this.path);
    this.member.incoming.send(() => {
      if (this.#isBroken || !accept(this.member)) this.member.close();
    });
  }

  /** Nothing can happen on this wire any more. */
  get isOver(): boolean {
    const hasEnded = [this.guest, this.member].every(
      ({ isClosed, party }) => isClosed || !party.page.isAlive,
    );
    return this.#isBroken || (hasEnded && this.#admission.length === 0);
  }

  admit(): Promise<boolean> {
    const { now } = this.member.party.page.time;
    const allowsRelay = [this.guest, this.member].every(({ party }) => party.options.relay !== false);
    this.#upgradeAt = Math.min(this.#upgradeAt, now + UPGRADE_MS);
    if (this.path !== 'server' || allowsRelay) return Promise.resolve(true);
    if (this.isOver) return Promise.resolve(false);
    return new Promise((settle) => this.#admission.push({ until: now + ADMIT_MS, settle }));
  }

  /** Applies the faults in force. */
  review(now: number): void {
    const { isServerDown } = this.world.paths;
    if (this.#carries(this.path)) this.#upAt = now;
    if ((this.path === 'server' && isServerDown) || now - this.#upAt > SILENCE_MS) {
      this.break();
      return;
    }
    if (this.path === 'server' && now >= this.#upgradeAt) {
      this.#upgradeAt = now + RETRY_MS;
      if (this.#carries('server') && this.#carries('direct')) this.#upgrade();
    }
    if (this.#admission.some(({ until }) => now >= until)) this.#answerAdmission(false);
    for (const { incoming } of [this.guest, this.member]) incoming.flush();
  }

  /** Both ends are told. The texts that are still in flight then are lost. */
  break(): void {
    if (this.#isBroken) return;
    this.#isBroken = true;
    this.#answerAdmission(false);
    for (const wire of [this.guest, this.member]) {
      const { page } = wire.party;
      page.after(page.time.draw(this.#delayMs), () => wire.onLost());
    }
  }

  #carries(path: SimPath): boolean {
    return !this.#isBroken && this.world.paths.carries(path, ...this.#ends);
  }

  #upgrade(): void {
    this.path = 'direct';
    this.#delayMs.splice(0, 2, ...this.world.delayOn('direct'));
    for (const wire of [this.guest, this.member])
      wire.party.page.after(0, () => {
        wire.path = 'direct';
        if (!wire.isClosed) wire.onPath();
      });
    this.#answerAdmission(true);
  }

  #answerAdmission(isAllowed: boolean): void {
    for (const waiting of this.#admission.splice(0))
      this.member.party.page.after(0, () => waiting.settle(isAllowed));
  }
}
