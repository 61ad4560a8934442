import type { LitElement, ReactiveController } from 'lit';
import { FEW_TABS } from '../../../cluster/lab.ts';
import { SELDOM_MS } from '../../common/in-sight.ts';
import type { Section } from './section.ts';
import { SectionsWithin } from './sections-within.ts';
import type { PageView } from '../../model/view.ts';
import type { SectionId } from './sections.ts';

/** How old a section out of sight may be. A screen reader may still come to it. */
const UNSEEN_MS = 1000;
/** For lists that may grow by hundreds of lines a second. They cost the most, and nobody can read faster. */
const LISTS_MS = 300;
/** Sections within this margin count as visible, because the reader may scroll to them soon. */
const MARGIN = '20%';

interface Shown {
  readonly view: PageView;
  readonly at: number;
}

/**
 * Decides which view each section of a long page shows. Visible sections follow every change, lists a few times a
 * second, and the others less often, because updating all of them ten times a second would slow the nodes down. A
 * change of members changes the height of sections, so all sections follow it at once. Otherwise one would grow when
 * the reader scrolls to it.
 */
export class SectionViews implements ReactiveController {
  readonly #shown = new Map<string, Shown>();
  readonly #inSight: SectionsWithin;
  #renewal: { readonly at: number; readonly timer: ReturnType<typeof setTimeout> } | null = null;

  /** `selector` finds the elements in the host, each with an id. */
  constructor(
    private readonly host: LitElement,
    selector: string,
    private readonly sections: readonly Section[],
  ) {
    this.#inSight = new SectionsWithin(host, selector, MARGIN);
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
    // No other change may come, so the section needs a timer.
    if (shown.view !== current) this.#renewAt(due, now);
    return shown.view;
  }

  /** True also while it is not known yet. */
  isInSight(id: string): boolean {
    return this.#inSight.isWithin(id) !== false;
  }

  /** Shows the newest view with the host's next update. */
  renew(id: SectionId): void {
    this.#shown.delete(id);
    this.host.requestUpdate();
  }

  /** A page that becomes visible again is up to date before it is drawn. */
  readonly #look = (): void => {
    this.host.requestUpdate();
  };

  #periodOf(id: string): number {
    if (document.hidden) return SELDOM_MS;
    const isList = this.sections.some((section) => section.id === id && section.isList === true);
    if (!this.isInSight(id)) return isList ? SELDOM_MS : UNSEEN_MS;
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

/** In a large cluster, each newcomer would make all hidden tabs render. They do so just before they are seen. */
function followsMembers({ status }: PageView): boolean {
  return !document.hidden || status.members.length <= FEW_TABS + 1;
}

function membersOf({ status }: PageView): string {
  return status.members.map(({ id, name }) => [id, name]).join();
}
