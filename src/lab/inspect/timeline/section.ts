import { LitElement, css, html } from 'lit';
import { customElement, property, query } from 'lit/decorators.js';
import { isBuiltIn } from '../../../harness/cluster/algorithms.ts';
import type { Algorithm } from '../../model/api.ts';
import { belongsTo } from '../../model/module-events.ts';
import { algorithmsPart } from './algorithms-part.ts';
import { labelsOf } from '../../common/entry-label.ts';
import { isCalm } from '../../common/look/reduced-motion.ts';
import { controls } from '../../common/look/controls.ts';
import { VisibilityObserver } from '../../common/visibility.ts';
import { clusterAt } from '../../playback/cluster-at.ts';
import type { Moments } from '../../playback/moments.ts';
import type { Playback } from '../../playback/playback.ts';
import { drawn, noneDrawn } from '../../texts/diagram.ts';
import { algorithmOfOperation, type OperationRecord } from '../../model/operation.ts';
import { describeOperation } from '../../texts/use.ts';
import { isAway, type Notice, type PageView } from '../../model/view.ts';
import type { ReadEntry } from '../logs/entry.ts';
import { answerStyles, panelHeading } from '../../common/panel-answer.ts';
import './timeline.ts';
import type { SeekEvent, Timeline } from './timeline.ts';
import * as text from '../../texts/timeline.ts';
import * as views from '../../texts/views.ts';

/** Embeds the timeline in the page, and keeps it in sync with playback in both directions. */
@customElement('tabraft-timeline-section')
export class TimelineSection extends LitElement {
  @property({ attribute: false }) view: PageView | null = null;
  @property({ attribute: false }) playback: Playback | null = null;
  @property({ attribute: false }) moments: Moments | null = null;
  @property({ attribute: false }) read: ReadEntry | null = null;
  /** The user's operations. */
  @property({ attribute: false }) records: readonly OperationRecord[] = [];
  /** A search query supplied by another component. */
  @property({ attribute: false }) wanted = '';
  @property({ attribute: false }) algorithm: Algorithm = 'raft';
  @query('tabraft-timeline') private readonly timeline!: Timeline | null;

  #frame: number | null = null;
  #unsubscribe: (() => void) | null = null;
  readonly #visibility = new VisibilityObserver(this, () => this.#animate());

  static override readonly styles = [
    controls,
    answerStyles,
    css`
      :host {
        scroll-margin-block-start: 4rem;
      }
      /* Reserves two lines, so that longer numbers cause no layout shift. */
      .flights {
        min-block-size: 2lh;
      }
    `,
  ];

  override disconnectedCallback(): void {
    super.disconnectedCallback();
    this.#unsubscribe?.();
    this.#unsubscribe = null;
    if (this.#frame !== null) cancelAnimationFrame(this.#frame);
    this.#frame = null;
  }

  override willUpdate(): void {
    this.#unsubscribe ??= this.playback?.subscribe(() => this.requestUpdate()) ?? null;
  }

  override updated(): void {
    this.#animate();
  }

  /** Shows a node's event in the timeline, with its algorithm selected. False if the page no longer has the event. */
  async reveal(node: string, seq: number): Promise<boolean> {
    const { timeline, view } = this;
    const event = view?.live.events.find((one) => one.node === node && one.seq === seq);
    if (event !== undefined && !belongsTo(event, !isBuiltIn(this.algorithm))) {
      const detail = isBuiltIn(this.algorithm) ? 'custom' : 'raft';
      this.algorithm = detail;
      this.dispatchEvent(new CustomEvent('tabraft-algorithm', { detail, bubbles: true, composed: true }));
      await this.updateComplete;
      await timeline?.updateComplete;
    }
    if (timeline?.reveal(node, seq) !== true) return false;
    this.scrollIntoView({ block: 'nearest' });
    return true;
  }

  override render(): unknown {
    const { view, playback, moments } = this;
    if (view === null || playback === null || moments === null) return null;
    const isOfModule = !isBuiltIn(this.algorithm);
    const { events, firstRoles, gaps, notices } = algorithmsPart(view, moments, isOfModule);
    const records = this.records.filter(
      ({ operation }) => isBuiltIn(algorithmOfOperation(operation)) !== isOfModule,
    );
    return html`
      <section aria-labelledby="heading">
        ${panelHeading(views.timeline)}
        <tabraft-timeline
          .isOfModule=${isOfModule}
          .events=${events}
          .firstRoles=${firstRoles}
          .gaps=${gaps}
          .crashes=${moments.crashes}
          .members=${new Map(view.status.members.map(({ id, name }) => [id, name]))}
          .away=${awayIn(view)}
          .cursor=${playback.at}
          .read=${this.read}
          .notices=${[...notices, ...records.map(noticeOf)]}
          .labelOf=${labelsOf(view.live.entries)}
          .wanted=${this.wanted}
          @tabraft-seek=${({ detail }: SeekEvent) => playback.seek(detail)}
        ></tabraft-timeline>
        <p class="small soft number flights">${flightCounts(view, playback)}</p>
      </section>
    `;
  }

  /** Requests frames only while the timeline is visible and moving. With reduced motion, only new events move it. */
  #animate(): void {
    if (this.#frame !== null || !this.#visibility.value) return;
    this.#frame = requestAnimationFrame(() => {
      this.#frame = null;
      const { playback, timeline } = this;
      if (playback === null || timeline === null) return;
      if (playback.mode === 'paused' || isCalm()) {
        timeline.cursor = playback.at;
        return;
      }
      timeline.moveTo(playback.at);
      this.#animate();
    });
  }
}

/** Lists a request with its value, which no trace contains. The negative id cannot collide with another notice's. */
function noticeOf({ id, startedAt, operation }: OperationRecord): Notice {
  return { id: -id, time: startedAt, level: 'info', text: text.requested(describeOperation(operation)) };
}

function awayIn(view: PageView): Set<string> {
  return new Set(clusterAt(view).members.flatMap(({ id, state }) => (isAway(state) ? id : [])));
}

/** Describes how many in-flight messages the cluster diagram draws, and how many it omits. */
function flightCounts({ live }: PageView, playback: Playback): string {
  const { flights, skipped } = playback.inFlight(live.events);
  return text.inPicture(
    isCalm() && !playback.isStill
      ? noneDrawn(flights.length + skipped, live.skipped)
      : drawn(flights.length, skipped, live.skipped),
  );
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-timeline-section': TimelineSection;
  }
}
