import type { Clock } from '../../../shared/base/clock.ts';
import type { Introduced } from './introductions.ts';
import { MAX_PAGES, type ControlMessage } from '../messages/messages.ts';
import type { Remote } from '../remote/remote.ts';
import { FEW_TABS } from './topology.ts';

/** How long a page in a large cluster collects connection changes before it announces them in one message. */
const GATHERING_MS = 1000;

export type PagesMessage = Extract<ControlMessage, { type: 'pages' }>;

export interface AnnouncerDeps {
  readonly clock: Clock;
  /** The pages with an open connection. */
  connected(): readonly Pick<Remote, 'page' | 'memberId' | 'send'>[];
  /** Whether this tab's node can reach the member. */
  hears(memberId: string | null): boolean;
}

/** Tells each connected page about the others, so that pages find and reach each other without the server. */
export class Announcer {
  /** The last announcement to each page. */
  readonly #told = new Map<string, string>();
  #cancelTimer: (() => void) | null = null;

  constructor(private readonly deps: AnnouncerDeps) {}

  /**
   * Sends each connected page the list of the others, if it has changed. In a large cluster, updates are delayed and
   * batched, except the one for `newPage`.
   */
  announce(newPage?: string): void {
    const connected = this.deps.connected();
    if (connected.length <= FEW_TABS) {
      for (const { page } of connected) this.#tell(page);
      return;
    }
    if (newPage !== undefined) this.#tell(newPage);
    this.#cancelTimer ??= this.deps.clock.after(GATHERING_MS, () => {
      this.#cancelTimer = null;
      for (const { page } of this.deps.connected()) this.#tell(page);
    });
  }

  /**
   * Makes the next announcement resend the list to `page`. Call this when its connection has closed or was replaced.
   */
  forget(page: string): void {
    this.#told.delete(page);
  }

  close(): void {
    this.#cancelTimer?.();
  }

  #tell(page: string): void {
    const connected = this.deps.connected();
    const receiver = connected.find((other) => other.page === page);
    if (typeof receiver?.memberId !== 'string') return;
    const others = connected.filter((other) => other.page !== page).slice(0, MAX_PAGES);
    const message: PagesMessage = {
      type: 'pages',
      pages: others.map((other) => other.page),
      members: others.map(({ memberId }) => memberId),
      unheard: others.filter(({ memberId }) => !this.deps.hears(memberId)).map((other) => other.page),
    };
    const news = JSON.stringify(message);
    if (this.#told.get(page) === news) return;
    this.#told.set(page, news);
    receiver.send(message);
  }
}

/** The pages that a `pages` message announces. */
export function introducedBy({ pages, members, unheard }: PagesMessage): Introduced[] {
  return pages.map((page, position) => {
    const memberId = members[position] ?? null;
    return { page, memberId, isHeard: !unheard.includes(page) };
  });
}
