import type { ReactiveController, ReactiveControllerHost } from 'lit';
import { messageOf } from '../../core/common/error-text.ts';
import type { PageController } from '../model/page-controller.ts';
import type { StatesExcerpt } from '../node/contract.ts';
import { SHOWN_CHARACTERS } from '../texts/format.ts';
import { hasEnded } from '../model/view.ts';

/** How many keys are shown at most. */
const MAX_ROWS = 100;
/** The shortest time between two reads while entries are applied. */
const REFRESH_MS = 400;
/** The minimum time between reads while the section is off screen, where a screen reader can still reach it. */
const UNSEEN_REFRESH_MS = 3000;
/** After a read, wait this multiple of its duration (up to `MAX_PAUSE_MS`), because searching many keys is slow. */
const PAUSE_FACTOR = 20;
const MAX_PAUSE_MS = 5000;

export type StatesView =
  | { kind: 'empty' }
  | ({ kind: 'read' } & StatesExcerpt)
  | { kind: 'failed'; reason: string };

/** Holds an excerpt of this tab's replica for display, and refreshes it after entries are applied. */
export class LocalStates implements ReactiveController {
  view: StatesView = { kind: 'empty' };
  #member = '';
  #filter = '';
  #readAtIndex = -1;
  #isReading = false;
  /** The time of the last read, and the minimum wait after it. */
  #readAt = Number.NEGATIVE_INFINITY;
  #restMs = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(
    private readonly host: ReactiveControllerHost,
    private readonly current: () => PageController | null,
    private readonly isVisible: () => boolean,
    /** Whether to read the storage of the user's module instead, whose changes no index reveals. */
    private readonly isOfModule: () => boolean,
  ) {
    host.addController(this);
  }

  /** Resets when the tab becomes a different member or shows another algorithm, because the old data no longer applies. */
  hostUpdate(): void {
    const status = this.current()?.view.status;
    const member = status === undefined ? '' : `${status.clusterId} ${status.memberId} ${this.isOfModule()}`;
    if (member === this.#member) return;
    this.#member = member;
    this.#forget();
    this.view = { kind: 'empty' };
  }

  /** Shows only the keys that contain `filter`. */
  setFilter(filter: string): void {
    if (filter === this.#filter) return;
    this.#filter = filter;
    this.#forget();
    this.host.requestUpdate();
  }

  /** Marks the excerpt as stale, so that it is read again immediately. */
  #forget(): void {
    this.#readAtIndex = -1;
    this.#readAt = Number.NEGATIVE_INFINITY;
    this.#restMs = 0;
  }

  hostUpdated(): void {
    const controller = this.current();
    if (this.#isReading || controller === null || !isReadable(controller) || document.hidden) return;
    if (this.isOfModule() ? !this.isVisible() : controller.view.status.appliedIndex === this.#readAtIndex)
      return;
    clearTimeout(this.#timer);
    const restMs = Math.max(this.#restMs, this.isVisible() ? REFRESH_MS : UNSEEN_REFRESH_MS);
    const waitMs = this.#readAt + restMs - performance.now();
    if (waitMs <= 0) void this.#read(controller);
    else this.#timer = setTimeout(() => this.hostUpdated(), waitMs);
  }

  hostDisconnected(): void {
    clearTimeout(this.#timer);
  }

  async #read(controller: PageController): Promise<void> {
    const member = this.#member;
    const filter = this.#filter;
    this.#isReading = true;
    this.#readAtIndex = controller.view.status.appliedIndex;
    const begun = performance.now();
    const read = await readExcerpt(controller, filter, this.isOfModule());
    this.#isReading = false;
    if (member === this.#member && filter === this.#filter) {
      this.view = read;
      this.#readAt = performance.now();
      this.#restMs = Math.min(PAUSE_FACTOR * (this.#readAt - begun), MAX_PAUSE_MS);
    }
    this.host.requestUpdate();
  }
}

async function readExcerpt(
  controller: PageController,
  filter: string,
  isOfModule: boolean,
): Promise<StatesView> {
  try {
    return { kind: 'read', ...(await controller.excerpt(filter, MAX_ROWS, SHOWN_CHARACTERS, isOfModule)) };
  } catch (error) {
    return { kind: 'failed', reason: messageOf(error) };
  }
}

function isReadable({ view: { phase, paused } }: PageController): boolean {
  return phase !== 'starting' && phase !== 'joining' && !hasEnded(phase) && !paused;
}
