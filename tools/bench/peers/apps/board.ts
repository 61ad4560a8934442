/** The part that all compared apps share. It shows their entries, and notes when each key first showed. */

export const PREFIX = 'notes/';
export const ENTRIES = 50;
export const VALUE_BYTES = 100;

/** What an app does with its product. */
export interface BoardStore {
  /** Resolves once the product has confirmed the write, if it confirms writes. */
  write(key: string, value: string): Promise<unknown>;
  /** Resolves with the fragment of the link for other devices. */
  invite?(): Promise<string>;
  /** Whether a room of three devices has its final roles and paths. */
  isSettled?(devices: number): Promise<boolean>;
  isLeader?(): boolean;
  /** The fragment of the link for other hosts, if `invite` is for guests. */
  readonly memberLink?: string;
  countGuests?(): Promise<number>;
}

/** In milliseconds since the epoch, so that the times of two tabs can be compared. */
export interface WriteTimes {
  readonly calledAt: number;
  readonly confirmedAt: number;
}

declare global {
  interface Window {
    board: Board;
  }
}

type Show = (entries: readonly { readonly key: string; readonly value: string }[]) => void;

/** Starts an app. It must call `show` with all entries after each change. */
export function openBoard(open: (show: Show) => Promise<BoardStore>): void {
  window.board = new Board(open);
}

/** The address of the app's own server, which is always on this machine. */
export function socketUrl(): string {
  const port = Number(new URLSearchParams(location.search).get('socket'));
  return `ws://127.0.0.1:${port}/${roomName()}`;
}

export function roomName(): string {
  return new URLSearchParams(location.search).get('room') ?? 'room';
}

class Board {
  readonly store: Promise<BoardStore>;
  readonly #shownAt = new Map<string, number>();
  readonly #changes = new EventTarget();

  constructor(open: (show: Show) => Promise<BoardStore>) {
    this.store = open((entries) => {
      document.body.textContent = entries.map(({ key, value }) => `${key}: ${value}`).join('\n');
      for (const { key } of entries) if (!this.#shownAt.has(key)) this.#shownAt.set(key, now());
      this.#changes.dispatchEvent(new Event('change'));
    });
  }

  async write(name: string): Promise<WriteTimes> {
    const store = await this.store;
    const value = randomText();
    const calledAt = now();
    await store.write(PREFIX + name, value);
    return { calledAt, confirmedAt: now() };
  }

  async fill(): Promise<void> {
    await Promise.all(firstNames().map((name) => this.write(name)));
  }

  /** Waits until the key shows, and returns when it first did. */
  async shownAt(name: string): Promise<number> {
    await this.store;
    for (;;) {
      const time = this.#shownAt.get(PREFIX + name);
      if (time !== undefined) return time;
      await new Promise((resolve) => this.#changes.addEventListener('change', resolve, { once: true }));
    }
  }

  /** The time from the start of the navigation until all entries of `fill` showed. */
  async firstDataMs(): Promise<number> {
    const times = await Promise.all(firstNames().map((name) => this.shownAt(name)));
    return Math.max(...times) - performance.timeOrigin;
  }
}

function firstNames(): string[] {
  return Array.from({ length: ENTRIES }, (_, at) => String(at));
}

function now(): number {
  return performance.timeOrigin + performance.now();
}

/** Base64 has four characters for three bytes. */
function randomText(): string {
  return btoa(String.fromCharCode(...crypto.getRandomValues(new Uint8Array((VALUE_BYTES * 3) / 4))));
}
