import type { Guest } from '../../../src/rooms/library/guest.ts';
import type { Cluster, LiveView } from '../../../src/rooms/library/index.ts';
import type { Recorder } from './measures.ts';
import type { Release } from './release-tab.ts';
import type { SimTab } from './release.ts';

/** A value with its sender and sequence number, from which a receiver can tell its delay and its order. */
export interface Stamp {
  readonly from: string;
  readonly n: number;
  readonly text?: string;
}

export type Room = Cluster<Stamp> | Guest<Stamp>;

/** What all pages of a run share. */
export interface Run {
  readonly recorder: Recorder;
  /** When each stamp was sent, by subject and then by sender. */
  readonly sentAt: Map<string, Map<string, number[]>>;
  /** When the apps stop making calls. */
  readonly endsAt: number;
  readonly hasGuests: boolean;
}

/** A call without an answer, or a value that a view has not shown yet. */
export interface Pending {
  readonly name: string;
  readonly from?: string;
  readonly since: number;
}

/** The apps of different tabs start up to this far apart. */
const START_MS = [0, 300] as const;

/** One page load. Its apps use it to act, and to record what its user notices. */
export class Page {
  readonly openedAt: number;
  /** Checks to run after the room has settled. */
  readonly atEnd: (() => void)[] = [];
  readonly #thread: SimTab['page'];
  readonly #calls = new Set<Pending>();
  /** The highest sequence number that the page has shown, by subject and then by sender. */
  readonly #newest = new Map<string, Map<string, number>>();

  constructor(
    readonly run: Run,
    readonly role: string,
    readonly room: Room,
    readonly release: Release,
    tab: SimTab,
  ) {
    this.#thread = tab.page;
    this.openedAt = this.now;
  }

  get now(): number {
    return this.#thread.time.now;
  }

  get isOpen(): boolean {
    return this.#thread.isAlive;
  }

  /** Null if the page is a guest. */
  get member(): Cluster<Stamp> | null {
    return this.room.self.isGuest ? null : (this.room as Cluster<Stamp>);
  }

  /** The timer pauses while the device sleeps, and ends with the page. */
  sleep(delayMs: number): Promise<void> {
    return this.#thread.sleep(delayMs);
  }

  every(intervalMs: number, act: (turn: number) => void): void {
    const takeTurn = (turn: number): void => {
      if (this.now >= this.run.endsAt) return;
      act(turn);
      this.#thread.after(intervalMs, () => takeTurn(turn + 1));
    };
    this.#thread.after(this.#thread.time.draw(START_MS), () => takeTurn(0));
  }

  /** Records a wait that ends now. */
  waited(name: string, since: number, from?: string): void {
    if (this.isOpen) this.run.recorder.wait({ role: this.role, name, from }, this.now - since);
  }

  /** Records an anomaly. */
  count(name: string, from?: string): void {
    if (this.isOpen) this.run.recorder.count({ role: this.role, name, from });
  }

  /** Records how long a call takes, or that it fails. */
  call(name: string, result: Promise<unknown>): void {
    const call = { name, since: this.now };
    this.#calls.add(call);
    void result
      .then(
        () => this.waited(name, call.since),
        () => this.count(`${name} fails`),
      )
      .finally(() => this.#calls.delete(call));
  }

  /** Returns this role's next value on a subject. */
  stamp(subject: string): Stamp {
    return { from: this.role, n: this.sentAt(subject, this.role).push(this.now) };
  }

  sentAt(subject: string, from: string): number[] {
    const senders = this.run.sentAt.get(subject) ?? new Map<string, number[]>();
    const times = senders.get(from) ?? [];
    this.run.sentAt.set(subject, senders.set(from, times));
    return times;
  }

  /** Records how late the view shows the stamps of other roles, and whether they vanish or go backward. */
  follow(subject: string, view: Pick<LiveView<Stamp>, 'subscribe'>): void {
    const newest = new Map<string, number>();
    this.#newest.set(subject, newest);
    let shown = new Map<string, number>();
    view.subscribe(({ loaded, stale, entries }) => {
      if (!loaded || stale) return;
      const before = shown;
      shown = new Map();
      for (const { value } of entries)
        if (value.from !== this.role) shown.set(value.from, Math.max(value.n, shown.get(value.from) ?? 0));
      for (const from of before.keys()) if (!shown.has(from)) this.count(`${subject} vanishes`, from);
      for (const [from, n] of shown) {
        const seen = newest.get(from) ?? 0;
        if (n < seen && n !== before.get(from)) this.count(`${subject} goes backward`, from);
        for (const sentAt of this.sentAt(subject, from).slice(seen, n))
          this.waited(`${subject} appears`, Math.max(sentAt, this.openedAt), from);
        newest.set(from, Math.max(n, seen));
      }
    });
  }

  /** The unanswered calls, and the stamps of `senders` that the page has not shown yet. */
  pending(senders: readonly string[] = []): Pending[] {
    const all: Pending[] = [...this.#calls];
    for (const [subject, newest] of this.#newest)
      for (const from of senders.filter((role) => role !== this.role))
        for (const sentAt of this.sentAt(subject, from).slice(newest.get(from) ?? 0))
          all.push({ name: `${subject} appears`, from, since: Math.max(sentAt, this.openedAt) });
    return all;
  }
}
