import type { ReactiveController, ReactiveControllerHost } from 'lit';
import { messageOf } from '../../core/common/error-text.ts';
import type { PageController } from '../model/page-controller.ts';
import type { StatesExcerpt } from '../node/contract.ts';
import { SHOWN_CHARACTERS } from '../model/texts/format.ts';
import { hasEnded } from '../model/view.ts';

/** How many keys are shown at most. */
const MAX_ROWS = 100;
/** The shortest time between two reads while entries are applied. */
const REFRESH_MS = 400;
/** The shortest time while the section is out of sight. A screen reader may still come to it. */
const UNSEEN_REFRESH_MS = 3000;
/**
 * After a read the component rests this many times as long as the read took, within bounds: finding keys among many
 * takes long.
 */
const REST_FACTOR = 20;
const MAX_REST_MS = 5000;

export type StatesView =
  { kind: 'empty' } | ({ kind: 'read' } & StatesExcerpt) | { kind: 'failed'; reason: string };

/** Keeps this tab's copy of the key-value state for the page, and reads it again after entries were applied. */
export class LocalStates implements ReactiveController {
  view: StatesView = { kind: 'empty' };
  #member = '';
  #filter = '';
  #readAtIndex = -1;
  #isReading = false;
  /** When it was last read, and how long it rests after that. */
  #readAt = Number.NEGATIVE_INFINITY;
  #restMs = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(
    private readonly host: ReactiveControllerHost,
    private readonly current: () => PageController | null,
    private readonly isInSight: () => boolean,
  ) {
    host.addController(this);
  }

  /** Starts over for another member, because what the last one held says nothing about it. */
  hostUpdate(): void {
    const status = this.current()?.view.status;
    const member = status === undefined ? '' : `${status.clusterId} ${status.memberId}`;
    if (member === this.#member) return;
    this.#member = member;
    this.#forget();
    this.view = { kind: 'empty' };
  }

  /** From now on, only keys that contain `filter`. */
  setFilter(filter: string): void {
    if (filter === this.#filter) return;
    this.#filter = filter;
    this.#forget();
    this.host.requestUpdate();
  }

  /** Forgets the copy, so that it is read again at once. */
  #forget(): void {
    this.#readAtIndex = -1;
    this.#readAt = Number.NEGATIVE_INFINITY;
    this.#restMs = 0;
  }

  hostUpdated(): void {
    const controller = this.current();
    if (this.#isReading || controller === null || !isReadable(controller) || document.hidden) return;
    if (controller.view.status.appliedIndex === this.#readAtIndex) return;
    clearTimeout(this.#timer);
    const restMs = Math.max(this.#restMs, this.isInSight() ? REFRESH_MS : UNSEEN_REFRESH_MS);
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
    const read = await readExcerpt(controller, filter);
    this.#isReading = false;
    if (member === this.#member && filter === this.#filter) {
      this.view = read;
      this.#readAt = performance.now();
      this.#restMs = Math.min(REST_FACTOR * (this.#readAt - begun), MAX_REST_MS);
    }
    this.host.requestUpdate();
  }
}

async function readExcerpt(controller: PageController, filter: string): Promise<StatesView> {
  try {
    return { kind: 'read', ...(await controller.excerpt(filter, MAX_ROWS, SHOWN_CHARACTERS)) };
  } catch (error) {
    return { kind: 'failed', reason: messageOf(error) };
  }
}

function isReadable({ view: { phase, paused } }: PageController): boolean {
  return phase !== 'starting' && phase !== 'joining' && !hasEnded(phase) && !paused;
}
