import { LitElement, css, html } from 'lit';
import { customElement, property, query, state } from 'lit/decorators.js';
import { repeat } from '../common/look/repeat.ts';
import { controls } from '../common/look/controls.ts';
import { icon } from '../common/look/icons.ts';
import { Resized } from '../common/resized.ts';
import { timeOfDay } from '../common/time-labels.ts';
import { deviceTime } from '../model/page-time.ts';
import type { Notice } from '../model/view.ts';
import { answerStyles, panelAnswer, panelHeading } from '../common/panel-answer.ts';
import * as text from './texts/notice-list.ts';
import * as views from '../common/texts/views.ts';

const TONES = { info: 'calm', warning: 'doubt', error: 'bad' } as const;

/** Within this many pixels of the bottom, the list counts as scrolled to the end. */
const END_REACH = 8;
/** The delay before the rows of discarded notices are removed. */
const TRIM_MS = 1000;

/**
 * This tab's notices, newest last. The fixed-size box follows the newest notice until the user scrolls away. After
 * that, the browser's scroll anchoring keeps the position.
 */
@customElement('tabraft-notice-list')
export class NoticeList extends LitElement {
  /** The notices, oldest first. */
  @property({ attribute: false }) notices: Notice[] = [];
  @query('.scroller') private readonly scroller!: HTMLElement;

  /**
   * The rendered notices. Discarded ones are removed later, in a separate frame, because the browser otherwise loses
   * the scroll position.
   */
  @state() private rows: readonly Notice[] = [];

  #isAtEnd = true;
  #lastScrollTop = 0;
  #trimming: ReturnType<typeof setTimeout> | null = null;

  static override readonly styles = [
    controls,
    answerStyles,
    css`
      :host {
        display: grid;
      }
      section {
        grid-template-rows: auto 1fr;
      }
      /* The list fills the column's height, regardless of its content. */
      .scroller {
        contain: size;
        min-block-size: 28rem;
        padding: var(--gap-1) var(--gap-3);
      }
      .scroller:not(:has(li)) {
        contain: none;
        min-block-size: 0;
      }
      li {
        display: grid;
        grid-template-columns: auto 1em minmax(0, 1fr);
        gap: 0 var(--gap-2);
        padding-block: 0.2rem;
        overflow-wrap: anywhere;
      }
      .mark {
        position: relative;
      }
    `,
  ];

  constructor() {
    super();
    // Stay at the end when the box is resized or rows wrap differently.
    new Resized(this, () => this.#follow());
  }

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    if (this.#trimming !== null) clearTimeout(this.#trimming);
    this.#trimming = null;
  }

  override willUpdate(changed: Map<PropertyKey, unknown>): void {
    if (!changed.has('notices')) return;
    const first = this.notices[0]?.id ?? Infinity;
    const going = this.rows.filter(({ id }) => id < first);
    this.rows = [...going, ...this.notices];
    if (going.length > 0) this.#trimming ??= setTimeout(this.#trim, TRIM_MS);
  }

  override updated(changed: Map<PropertyKey, unknown>): void {
    if (changed.has('notices')) this.#follow();
  }

  override render(): unknown {
    return html`
      <section aria-labelledby="heading">
        ${panelHeading(views.events)} ${answerOf(this.notices)}
        <div
          class="scroller small"
          role="region"
          aria-labelledby="heading"
          tabindex="0"
          @scroll=${() => this.#onScroll()}
        >
          <ol>
            ${repeat(this.rows, ({ id }) => id, noticeRow)}
          </ol>
        </div>
      </section>
    `;
  }

  readonly #trim = (): void => {
    this.#trimming = null;
    this.rows = this.notices;
  };

  #follow(): void {
    if (!this.#isAtEnd) return;
    this.scroller.scrollTop = this.scroller.scrollHeight;
    this.#lastScrollTop = this.scroller.scrollTop;
  }

  /**
   * Stops following new notices only on an upward scroll. Being away from the end is not enough, because scroll events
   * arrive a frame late, when the list may already have grown.
   */
  #onScroll(): void {
    const { scrollTop, clientHeight, scrollHeight } = this.scroller;
    if (scrollTop + clientHeight > scrollHeight - END_REACH) this.#isAtEnd = true;
    else if (scrollTop < this.#lastScrollTop) this.#isAtEnd = false;
    this.#lastScrollTop = scrollTop;
  }
}

function answerOf(notices: readonly Notice[]): unknown {
  const [oldest] = notices;
  if (oldest === undefined) return panelAnswer(text.nothingYet);
  const faults = notices.filter(({ isFault }) => isFault === true);
  const errors = notices.filter(({ level }) => level === 'error');
  return panelAnswer(text.seen(faults.length, errors.length), text.since(timeOfDay(oldest.time)));
}

function noticeRow({ time, level, text: sentence, isFault = false }: Notice): unknown {
  return html`<li>
    <time class="soft number" datetime=${new Date(deviceTime(time)).toISOString()}>${timeOfDay(time)}</time>
    <span class="mark ${TONES[level]}"
      >${level === 'info' ? null : icon(level)}<span class="hidden-text"
        >${isFault ? text.fault : level}</span
      ></span
    >
    <span>${isFault ? html`<strong>${sentence}</strong>` : sentence}</span>
  </li>`;
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-notice-list': NoticeList;
  }
}
