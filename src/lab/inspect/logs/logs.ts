import { LitElement, css, html, type TemplateResult } from 'lit';
import { customElement, property, state } from 'lit/decorators.js';
import type { LogEntryView } from '../../model/api.ts';
import { messageOf } from '../../../core/common/error-text.ts';
import { controls } from '../../common/look/controls.ts';
import { label } from '../../common/look/label.ts';
import { cellAt, type Cell } from '../../model/cells.ts';
import { momentAt } from '../../playback/moment-at.ts';
import type { Moments } from '../../playback/moments.ts';
import type { PageView } from '../../model/view.ts';
import { answerStyles, panelAnswer, panelHeading } from '../../common/panel-answer.ts';
import { compareLogs } from './comparison.ts';
import { entryContent, type ReadEntry } from './entry.ts';
import { logRows, type LogRow } from './grid.ts';
import './log-grid.ts';
import type { OpenEntryEvent } from './log-grid.ts';
import { cellStyles } from './styles.ts';
import { cellText } from '../texts/logs/grid.ts';
import * as text from '../texts/logs/logs.ts';
import * as views from '../../common/texts/views.ts';

type Reading =
  | { readonly kind: 'running' }
  | { readonly kind: 'read'; readonly entry: LogEntryView | null }
  | { readonly kind: 'failed'; readonly reason: string };

interface Opened {
  readonly memberId: string;
  readonly name: string;
  readonly index: number;
  readonly cell: Cell;
  /** The result of reading this index from this tab's own log. */
  readonly reading: Reading;
}

/** Every member's log, entry by entry. */
@customElement('tabraft-logs')
export class Logs extends LitElement {
  @property({ attribute: false }) view: PageView | null = null;
  @property({ attribute: false }) moments: Moments | null = null;
  /** The past time that the diagram and the timeline show, or null for the present. */
  @property({ attribute: false }) at: number | null = null;
  /** Reads an entry of this tab's own log. */
  @property({ attribute: false }) read: ReadEntry | null = null;
  @state() private isFollowing = true;
  @state() private isDetailed = false;
  @state() private opened: Opened | null = null;

  static override readonly styles = [
    controls,
    answerStyles,
    cellStyles,
    css`
      .legend {
        display: flex;
        flex-wrap: wrap;
        gap: var(--gap-1) var(--gap-4);
      }
      .legend li {
        display: flex;
        align-items: center;
        gap: var(--gap-2);
      }
      .legend i {
        --term: 1;
        inline-size: 1.2rem;
        block-size: 1.2rem;
        font-size: 0.6875rem;
      }
      /* Reserves a few rows, so that opening an entry causes no layout shift. */
      .opened {
        display: grid;
        gap: var(--gap-1);
        align-content: start;
        min-block-size: 5.5rem;
        overflow-wrap: anywhere;
      }
    `,
  ];

  #shownView(): PageView | null {
    const { view, moments, at } = this;
    if (view === null || moments === null || at === null) return view;
    const moment = momentAt(moments, at, view.live.events);
    if (moment === null) return view;
    const { nodes, members } = moment;
    return { ...view, live: { ...view.live, nodes }, status: { ...view.status, members: [...members] } };
  }

  override render(): TemplateResult | null {
    const view = this.#shownView();
    if (view === null) return null;
    const rows = logRows(view.status.members, view.live.nodes);
    const silent = rows.flatMap(({ name, role }) => (role === null || role === 'stopped' ? name : []));
    const comparison = compareLogs(rows);
    const answer =
      comparison.kind === 'unknown' && this.at !== null ? text.unobserved : text.comparison(comparison);
    const detail = [this.at === null ? '' : text.isPast, silent.length === 0 ? '' : text.notHeard(silent)]
      .join(' ')
      .trim();
    return html`
      <section aria-labelledby="heading">
        ${panelHeading(views.logs)} ${panelAnswer(answer, detail)}
        ${rows.length === 0 ? html`<p class="soft">${text.noMembers}</p>` : this.#grid(rows, view)}
        <ul class="legend small soft" aria-label=${text.legend}>
          ${text.cells.map(([kind, word]) => html`<li><i class=${kind} aria-hidden="true">1</i>${word}</li>`)}
          <li>${text.numbers}</li>
          <li>${text.folded}</li>
        </ul>
        <div class="opened small" aria-live="polite">${this.#details(rows)}</div>
      </section>
    `;
  }

  #grid(rows: readonly LogRow[], { live }: PageView): TemplateResult {
    return html`
      <div class="row">
        <wa-button
          appearance=${this.isFollowing ? 'filled' : 'plain'}
          size="s"
          @click=${() => (this.isFollowing = true)}
          >${label(text.newest, this.isFollowing ? text.followOn : text.follow)}</wa-button
        >
        <label class="check"
          ><input
            type="checkbox"
            .checked=${this.isDetailed}
            @change=${() => (this.isDetailed = !this.isDetailed)}
          />${text.everyEntry}</label
        >
      </div>
      <tabraft-log-grid
        .rows=${rows}
        .entries=${live.entries}
        .detailed=${this.isDetailed}
        @tabraft-unfold=${() => (this.isDetailed = true)}
        .following=${this.isFollowing}
        @tabraft-following=${({ detail }: CustomEvent<boolean>) => (this.isFollowing = detail)}
        @tabraft-open-entry=${this.#open}
      ></tabraft-log-grid>
    `;
  }

  readonly #open = async ({ detail: { row, index } }: OpenEntryEvent): Promise<void> => {
    const { id: memberId, name, log } = row;
    const opened: Opened = { memberId, name, index, cell: cellAt(log, index), reading: { kind: 'running' } };
    this.opened = opened;
    const reading = await this.#readEntry(index);
    // Discard the result if the user has opened another entry in the meantime.
    if (this.opened === opened) this.opened = { ...opened, reading };
  };

  async #readEntry(index: number): Promise<Reading> {
    try {
      return { kind: 'read', entry: (await this.read?.(index)) ?? null };
    } catch (error) {
      return { kind: 'failed', reason: messageOf(error) };
    }
  }

  #details(rows: readonly LogRow[]): TemplateResult {
    const { opened } = this;
    if (opened === null) return html`<p class="soft">${text.choose}</p>`;
    const { memberId, name, index, cell, reading } = opened;
    const log = rows.find(({ id }) => id === memberId)?.log ?? null;
    const now = log === null ? cell : cellAt(log, index);
    return html`
      <p><strong>${cellText(name, index, now)}</strong></p>
      ${cell.term !== null && now.term !== null && now.term !== cell.term ? html`<p class="doubt">${text.replaced(cell.term)}</p>` : null}
      ${contentOf(cell, reading)}
    `;
  }
}

/**
 * The contents of an entry. Only this tab's log can be read, but an entry of the same index and term is the same in
 * every log (§5.3).
 */
function contentOf({ kind, term }: Cell, reading: Reading): TemplateResult {
  if (kind === 'none') return html`<p class="soft">${text.noEntry}</p>`;
  if (reading.kind === 'running') return html`<p class="soft">${text.reading}</p>`;
  if (reading.kind === 'failed') return html`<p class="bad">${text.failed(reading.reason)}</p>`;
  const { entry } = reading;
  if (entry === null) return html`<p class="soft">${text.notHeld}</p>`;
  if (term !== null && entry.term !== term) return html`<p class="soft">${text.otherHeld(entry.term)}</p>`;
  return entryContent(entry);
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-logs': Logs;
  }
}
