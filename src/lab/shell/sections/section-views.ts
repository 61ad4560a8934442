import type { LitElement, ReactiveController } from 'lit';
import { FEW_TABS } from '../../../tab/index.ts';
import { SELDOM_MS } from '../../common/visibility.ts';
import type { Section } from './section.ts';
import type { PageView } from '../../model/view.ts';
import type { SectionId } from './sections.ts';

/** Tracks which sections intersect the viewport. `margin` is the IntersectionObserver's `rootMargin`. */
class SectionsWithin implements ReactiveController {
  readonly #known = new Map<string, boolean>();
  #observed = new WeakSet<Element>();
  readonly #observer: IntersectionObserver;

  /** `sections`: a selector for the sections in the host, each with an id. */
  constructor(
    private readonly host: LitElement,
    private readonly sections: string,
    margin: string,
  ) {
    this.#observer = new IntersectionObserver(
      (entries) => {
        for (const { target, isIntersecting } of entries) this.#known.set(target.id, isIntersecting);
        host.requestUpdate();
      },
      { rootMargin: margin },
    );
    host.addController(this);
  }

  /** Whether the section intersects the viewport, or null if that is not known yet. */
  isWithin(id: string): boolean | null {
    return this.#known.get(id) ?? null;
  }

  hostUpdated(): void {
    for (const section of this.host.renderRoot.querySelectorAll(this.sections)) {
      if (this.#observed.has(section)) continue;
      this.#observed.add(section);
      this.#observer.observe(section);
    }
  }

  hostDisconnected(): void {
    this.#observer.disconnect();
    this.#observed = new WeakSet();
    this.#known.clear();
  }
}

/** The refresh interval of off-screen sections, which a screen reader can still reach. */
const UNSEEN_MS = 1000;
/** The refresh interval of fast-growing lists. They are the most expensive to render, and users cannot read faster. */
const LISTS_MS = 300;
/** Sections within this margin count as visible, because the reader may scroll to them soon. */
const MARGIN = '20%';

interface Shown {
  readonly view: PageView;
  readonly at: number;
}

/**
 * Throttles each section's updates, because rendering all of them ten times a second would slow the nodes down. Visible
 * sections get every change, lists update a few times a second, and the rest less often. A membership change affects
 * section heights, so it updates all sections immediately. Otherwise a section would grow as the user scrolls to it.
 */
export class SectionViews implements ReactiveController {
  readonly #shown = new Map<string, Shown>();
  readonly #visible: SectionsWithin;
  #renewal: { readonly at: number; readonly timer: ReturnType<typeof setTimeout> } | null = null;

  /** `selector` finds the elements in the host, each with an id. */
  constructor(
    private readonly host: LitElement,
    selector: string,
    private readonly sections: readonly Section[],
  ) {
    this.#visible = new SectionsWithin(host, selector, MARGIN);
    host.addController(this);
  }

  hostConnected(): void {
    document.addEventListener('visibilitychange', this.#look);
  }

  hostDisconnected(): void {
    document.removeEventListener('visibilitychange', this.#look);
    this.#cancel();
  }

  of(id: string, current: PageView): PageView {
    const shown = this.#shown.get(id);
    const now = performance.now();
    const due = shown === undefined ? now : shown.at + this.#periodOf(id);
    if (
      shown === undefined ||
      due <= now ||
      (followsMembers(current) && membersOf(shown.view) !== membersOf(current))
    ) {
      this.#shown.set(id, { view: current, at: now });
      return current;
    }
    // This may be the last change, so schedule the update that was skipped.
    if (shown.view !== current) this.#renewAt(due, now);
    return shown.view;
  }

  /** Also returns true while the section's visibility is unknown. */
  isVisible(id: string): boolean {
    return this.#visible.isWithin(id) !== false;
  }

  /** Makes the section use the latest view in the host's next update, regardless of throttling. */
  renew(id: SectionId): void {
    this.#shown.delete(id);
    this.host.requestUpdate();
  }

  /** Updates a page that becomes visible again, before it is painted. */
  readonly #look = (): void => {
    this.host.requestUpdate();
  };

  #periodOf(id: string): number {
    if (document.hidden) return SELDOM_MS;
    const isList = this.sections.some((section) => section.id === id && section.isList === true);
    if (!this.isVisible(id)) return isList ? SELDOM_MS : UNSEEN_MS;
    return isList ? LISTS_MS : 0;
  }

  #renewAt(at: number, now: number): void {
    if (this.#renewal !== null && this.#renewal.at <= at) return;
    this.#cancel();
    const timer = setTimeout(() => {
      this.#renewal = null;
      this.host.requestUpdate();
    }, at - now);
    this.#renewal = { at, timer };
  }

  #cancel(): void {
    if (this.#renewal !== null) clearTimeout(this.#renewal.timer);
    this.#renewal = null;
  }
}

/**
 * Whether a membership change updates all sections immediately. False in hidden tabs of a large cluster, which would
 * otherwise all render on every join. Those tabs update when they become visible.
 */
function followsMembers({ status }: PageView): boolean {
  return !document.hidden || status.members.length <= FEW_TABS + 1;
}

function membersOf({ status }: PageView): string {
  return status.members.map(({ id, name }) => [id, name]).join();
}
