import { LitElement, html, nothing } from 'lit';
import { customElement, property, query, state } from 'lit/decorators.js';
import type { ReadEntry } from '../inspect/logs/entry.ts';
import { messageOf } from '../../core/common/error-text.ts';
import type { PageController } from '../model/page-controller.ts';
import type { OpenPairing } from '../model/pairing.ts';
import type { Fatal } from '../site/start-error.ts';
import './frame/announcer.ts';
import { styles } from './app-styles.ts';
import { ChosenAlgorithm } from './chosen-algorithm.ts';
import '../diagram/cluster.ts';
import type { ConfirmDialog } from './frame/confirm-dialog.ts';
import { showInTabStrip } from './frame/document-face.ts';
import './frame/fatal-error.ts';
import './frame/footer.ts';
import { ArrivedEvent } from '../common/go-to.ts';
import './frame/header.ts';
import '../common/look/library.ts';
import type { TourRecorder } from '../start/tour-recorder.ts';
import type { TurnToEvent } from '../learn/lesson.ts';
import { LocalStates } from '../use/local-states.ts';
import { LockRequests } from '../use/lock-requests.ts';
import { momentOf, Moments } from '../playback/moments.ts';
import { PageActions } from './page-actions.ts';
import { Playback } from '../playback/playback.ts';
import './frame/report-bar.ts';
import type { EventPlace } from '../common/reveal.ts';
import { saveText } from '../common/save.ts';
import './sections/section-nav.ts';
import { SectionViews } from './sections/section-views.ts';
import type { FilterKeysEvent } from '../use/states-table.ts';
import type { TimelineSection } from '../inspect/timeline/section.ts';
import type { ExportRangeEvent } from '../inspect/timeline/timeline.ts';
import { TabMemory } from '../common/tab-memory.ts';
import { ViewSubscription } from './view-subscription.ts';
import { deviceTime, pageTime } from '../model/page-time.ts';
import * as text from './texts/app.ts';
import { canStartAnew, type PageView, type TimelineSpan } from '../model/view.ts';
import { firstPlace, PRESENT, SIMULATED_VIEWS, viewOf, VIEWS, type View } from './sections/views.ts';
import { whenVisible } from '../common/when-visible.ts';

const SECTIONS = '.columns [id]';
/** These sections grow with everything that the cluster does. */
const LISTS = ['timeline', 'logs', 'promises'];
/** These places show single heartbeats, or their counts. */
const WITH_HEARTBEATS = ['timeline', 'faults'];

/** A place that shows less than this is scrolled into sight. */
const MIN_SHOWN_PX = 160;

/** The controller of a simulated cluster keeps the time itself. A rewind replaces its moments. */
interface Timekeeper {
  readonly playback: Playback;
  readonly moments: Moments;
}

/** The page. Only this component calls the controller. The others get properties and send events. */
@customElement('tabraft-app')
export class LabApp extends LitElement {
  @property({ attribute: false }) controller: (PageController & Partial<Timekeeper>) | null = null;
  @property({ attribute: false }) fatal: Fatal | null = null;
  @state() private isPresenting = false;
  @query('tabraft-confirm-dialog') private readonly dialog?: ConfirmDialog;
  @query('tabraft-timeline-section') private readonly timeline!: TimelineSection | null;

  readonly #own = { playback: new Playback(), moments: new Moments() };
  readonly #algorithm = new ChosenAlgorithm(this, this.isSimulated ? 'simulated-algorithm' : 'algorithm');
  readonly #views = new SectionViews(this, SECTIONS, LISTS);
  readonly #states = new LocalStates(
    this,
    () => this.controller,
    () => this.#views.isInSight('data'),
  );
  readonly #locks = new LockRequests(
    this,
    () => this.controller,
    () => !this.isSimulated && this.#views.isInSight('data'),
  );
  /** The address names only what shows. This also keeps the place of the other cluster, and the one behind Present. */
  readonly #memory = new TabMemory(this, this.isSimulated ? 'simulated-place' : 'place', () => ({
    here: this.here,
  }));
  /** The id of the place that shows. */
  @state() here: string = this.#memory.before.here ?? firstPlace(this.isSimulated);
  #recorded: PageView | null = null;
  readonly #actions = new PageActions(this, this.#locks, {
    controller: () => this.controller,
    isSimulated: this.isSimulated,
    ask: async (question) => (await this.dialog?.ask(question)) === true,
  });
  /** What the search looks for, besides what the person types. */
  @state() private wanted = '';
  /** The screen of the lesson that shows. Null: none does. */
  @state() private said: TurnToEvent['detail'] = null;
  /** Null: it is not loaded yet, or the cluster is simulated. */
  #tour: TourRecorder | null = null;
  #isSeen = false;
  #isExporting = false;

  /** A page with a simulated cluster is an element of its own, so that it shares no state with the real one. */
  constructor(private readonly isSimulated = false) {
    super();
    this.#own.playback.subscribe(() => this.requestUpdate());
    new ViewSubscription(this, () => this.controller);
    this.addEventListener('tabraft-action', ({ detail }) => this.#actions.run(detail));
    this.addEventListener('tabraft-go-to', ({ detail }) => this.showPlace(detail));
    this.addEventListener('tabraft-reveal', ({ detail }) => void this.#reveal(detail));
    this.addEventListener('tabraft-search-for', ({ detail }) => void this.#searchFor(detail));
    this.addEventListener('tabraft-why', ({ detail }) => void this.#actions.tellStory(detail));
    this.addEventListener('tabraft-turn-to', ({ detail }) => (this.said = detail));
    this.addEventListener('tabraft-show-again', ({ detail }) => void this.#showAgain(detail));
  }

  static override readonly styles = styles;

  get #playback(): Playback {
    return this.controller?.playback ?? this.#own.playback;
  }

  get #moments(): Moments {
    return this.controller?.moments ?? this.#own.moments;
  }

  get #shownView(): View {
    return viewOf(this.here, this.isSimulated ? SIMULATED_VIEWS : VIEWS);
  }

  override render(): unknown {
    const view = this.controller?.view ?? null;
    if (view !== null) return this.#renderPage(view);
    return html`<div class="page">
      <tabraft-header></tabraft-header>
      ${this.fatal === null ? html`<p class="starting" role="status">${text.starting}</p>` : this.#renderFatal()}
    </div>`;
  }

  /** Loads the shown view after the first update, and once somebody sees the page. It is not needed to join. */
  override firstUpdated(): void {
    // The server may be gone by the time that somebody sees the page, and the tour counts steps in hidden tabs too.
    if (!this.isSimulated) void this.#load(() => this.#watch());
    whenVisible(() => {
      this.#isSeen = true;
      void this.#load();
    });
  }

  async #watch(): Promise<void> {
    const loaded = await import('./watchers.ts');
    this.#tour = new loaded.TourRecorder(this, () => this.controller?.view ?? null);
  }

  async #load(
    part: () => Promise<unknown> = () => Promise.all([this.#shownView.load(), import('./later.ts')]),
  ): Promise<void> {
    try {
      await part();
    } catch (error) {
      this.#actions.tell({ level: 'error', text: text.notLoaded(messageOf(error)) });
    }
  }

  override willUpdate(changed: Map<PropertyKey, unknown>): void {
    // The page was opened by a link with another device's code.
    if (changed.has('controller') && (this.controller?.carriedLink ?? null) !== null) this.here = 'join';
    if (changed.has('here') && this.#isSeen) void this.#load();
    const view = this.controller?.view ?? null;
    if (view === null || view === this.#recorded) return;
    this.#recorded = view;
    if (view.live.nodes.length > 0 && !this.isSimulated) this.#moments.add(momentOf(view, pageTime()));
  }

  override updated(): void {
    const view = this.controller?.view;
    if (view === undefined) return;
    this.#actions.class?.show(view, this.said?.at ?? 0);
    const showsDetails = this.renderRoot.querySelector('tabraft-cluster')?.showsDetails === true;
    this.controller?.showHeartbeats?.(showsDetails || WITH_HEARTBEATS.includes(this.here));
    if (!this.isSimulated) showInTabStrip(view);
  }

  #renderPage(current: PageView): unknown {
    const view = (id: string): PageView => this.#views.of(id, current);
    return html`
      <main class="page" ?data-task=${this.#hasTask(current)}>
        <button class="skip" @click=${this.#skip}>${text.skip}</button>
        <tabraft-announcer .view=${current}></tabraft-announcer>
        <tabraft-header
          .view=${current}
          .here=${this.here}
          @present=${() => this.showPlace(PRESENT)}
        ></tabraft-header>
        ${this.#renderFatal()}
        <div class="columns" data-view=${this.#shownView.id}>
          <tabraft-cluster
            id="cluster"
            .view=${view('cluster')}
            .algorithm=${this.#algorithm.of(current)}
            .said=${this.here === 'lessons' && current.lesson !== null ? this.said : null}
            .playback=${this.#playback}
            .moments=${this.#moments}
          ></tabraft-cluster>
          <div class="panel">
            <div class="scroller">
              <div class="place">${this.#nav()} ${this.#places(current, view)}</div>
              <tabraft-footer .view=${this.isSimulated ? null : current}></tabraft-footer>
            </div>
            <tabraft-report-bar
              .report=${this.#actions.report}
              @dismiss=${() => this.#actions.tell(null)}
            ></tabraft-report-bar>
            ${this.isSimulated ? nothing : html`<tabraft-banner-list .view=${current}></tabraft-banner-list>`}
          </div>
        </div>
      </main>
      ${
        this.isPresenting
          ? html`<tabraft-present
              .view=${current}
              .playback=${this.#playback}
              .moments=${this.#moments}
              .latest=${this.#actions.operations.list[0] ?? null}
              .classroom=${this.#actions.class?.view ?? null}
              @close=${() => this.arriveAt(this.here)}
            ></tabraft-present>`
          : nothing
      }
      <tabraft-confirm-dialog></tabraft-confirm-dialog>
    `;
  }

  /** A lesson or a challenge shows. Its reader needs the stage and the panel at the same time. */
  #hasTask({ lesson, simulated }: PageView): boolean {
    if (this.here === 'lessons') return lesson !== null && this.said !== null;
    return this.here === 'challenges' && (simulated?.grade ?? null) !== null;
  }

  #nav(): unknown {
    const { places } = this.#shownView;
    if (places.length === 1) return nothing;
    return html`<tabraft-section-nav .places=${places} .here=${this.here}></tabraft-section-nav>`;
  }

  /** All places stay in the document, so that each keeps what a person has typed and chosen there. */
  #places(current: PageView, view: (id: string) => PageView): unknown {
    const isElsewhere = (id: string): boolean => id !== this.here;
    return html`
      ${this.isSimulated ? nothing : html`<tabraft-start id="start" ?hidden=${isElsewhere('start')} .view=${view('start')} .algorithm=${this.#algorithm.of(current)} .records=${this.#actions.operations.list} .progress=${this.#tour?.progress}></tabraft-start>`}
      <tabraft-lessons
        id="lessons"
        ?hidden=${isElsewhere('lessons')}
        .view=${view('lessons')}
        .tally=${this.#actions.class?.tally ?? null}
      ></tabraft-lessons>
      <tabraft-data
        id="data"
        ?hidden=${isElsewhere('data')}
        .records=${this.#actions.operations.list}
        .states=${this.#states.view}
        .algorithm=${this.#algorithm.of(current)}
        .locks=${this.isSimulated ? null : this.#locks.view}
        .keeping=${this.isSimulated ? null : current.keeping}
        @tabraft-filter-keys=${({ detail }: FilterKeysEvent) => this.#states.setFilter(detail)}
      ></tabraft-data>
      <tabraft-timeline-section
        id="timeline"
        ?hidden=${isElsewhere('timeline')}
        .view=${view('timeline')}
        .playback=${this.#playback}
        .moments=${this.#moments}
        .read=${this.#readEntry}
        @tabraft-export-range=${this.#exportRange}
      >
        <tabraft-search
          .events=${current.live.events}
          .playback=${this.#playback}
          .wanted=${this.wanted}
        ></tabraft-search>
      </tabraft-timeline-section>
      <tabraft-logs
        id="logs"
        ?hidden=${isElsewhere('logs')}
        .view=${view('logs')}
        .moments=${this.#moments}
        .at=${this.#playback.mode === 'live' || isElsewhere('logs') ? null : this.#playback.at}
        .read=${this.#readEntry}
      ></tabraft-logs>
      <tabraft-faults id="faults" ?hidden=${isElsewhere('faults')} .view=${view('faults')}></tabraft-faults>
      <tabraft-tests id="tests" ?hidden=${isElsewhere('tests')} .view=${view('tests')}></tabraft-tests>
      <tabraft-curves
        id="curves"
        ?hidden=${isElsewhere('curves')}
        .live=${view('curves').live}
        .playback=${this.#playback}
      ></tabraft-curves>
      <tabraft-promises
        id="promises"
        ?hidden=${isElsewhere('promises')}
        .live=${view('promises').live}
        .test=${view('promises').test}
      ></tabraft-promises>
      <tabraft-notice-list
        id="events"
        ?hidden=${isElsewhere('events')}
        .notices=${view('events').notices}
      ></tabraft-notice-list>
      ${current.simulated ? html`<tabraft-free-play id="play" ?hidden=${isElsewhere('play')} .view=${view('play')} .records=${this.#actions.operations.list} .algorithm=${this.#algorithm.of(current)}></tabraft-free-play><tabraft-challenges id="challenges" ?hidden=${isElsewhere('challenges')} .view=${view('challenges')}></tabraft-challenges><tabraft-rule-switches id="rules" ?hidden=${isElsewhere('rules')} .setup=${current.simulated.setup}></tabraft-rule-switches>` : nothing}
      <tabraft-join
        id="join"
        ?hidden=${isElsewhere('join')}
        .link=${view('join').joinLink}
        .canStartAnew=${canStartAnew(view('join'))}
        .pairing=${this.#pairing}
        .carriedLink=${this.controller?.carriedLink ?? null}
        ><tabraft-class-panel slot="class" .view=${this.#actions.class?.view ?? null}></tabraft-class-panel
      ></tabraft-join>
    `;
  }

  #renderFatal(): unknown {
    return this.fatal === null
      ? nothing
      : html`<tabraft-fatal-error .fatal=${this.fatal}></tabraft-fatal-error>`;
  }

  /** Shows a place without scrolling to it. */
  arriveAt(place: string): void {
    this.isPresenting = place === PRESENT;
    if (this.isPresenting) void this.#loadPresent();
    else this.here = place;
    this.dispatchEvent(new ArrivedEvent({ isSimulated: this.isSimulated, place }));
  }

  showPlace(id: string): void {
    this.arriveAt(id);
    if (this.isPresenting) return;
    void this.updateComplete.then(() => {
      const scroller = this.renderRoot.querySelector('.scroller');
      if (scroller === null) return;
      scroller.scrollTo(0, 0);
      // On a narrow screen, the panel may begin above the window or at its lower edge.
      const { top } = scroller.getBoundingClientRect();
      if (top < 0 || top > innerHeight - MIN_SHOWN_PX) scroller.scrollIntoView();
    });
  }

  readonly #skip = (): Promise<void> =>
    this.#load(async () => {
      const [{ focusFirstControl }] = await Promise.all([import('./later.ts'), this.#shownView.load()]);
      focusFirstControl(this.renderRoot.querySelector(`#${this.here}`));
    });

  async #loadPresent(): Promise<void> {
    try {
      await import('../classroom/present.ts');
    } catch (error) {
      this.arriveAt(this.here);
      this.#actions.tell({ level: 'error', text: text.notPresented(messageOf(error)) });
    }
  }

  readonly #readEntry: ReadEntry = async (index) => {
    const [entry] = (await this.controller?.api.raft.log({ from: index, to: index })) ?? [];
    return entry ?? null;
  };

  readonly #pairing: OpenPairing = async () => {
    if (this.controller === null) throw new Error('the page has not started yet');
    return this.controller.pairing();
  };

  /** Plays slowly what a lesson is about. Null: the reader has gone on. */
  async #showAgain(span: TimelineSpan | null): Promise<void> {
    if (span === null) {
      if (this.#playback.isReplay) this.#playback.live();
      return;
    }
    const { electionIn } = await import('../playback/elections.ts');
    const events = this.controller?.view.live.events ?? [];
    this.#playback.replay(electionIn(events, span) ?? span);
  }

  async #searchFor(words: string): Promise<void> {
    this.arriveAt('timeline');
    // The person may have typed something else since the last time.
    this.wanted = '';
    await this.updateComplete;
    this.wanted = words;
  }

  async #reveal({ node, seq }: EventPlace): Promise<void> {
    this.arriveAt('timeline');
    await this.#load();
    // Out of sight, the timeline may not know the newest events yet.
    this.#views.renew('timeline');
    await this.updateComplete;
    await this.timeline?.updateComplete;
    const isShown = this.timeline?.reveal(node, seq) ?? false;
    if (!isShown) this.#actions.tell({ level: 'error', text: text.eventGone });
  }

  readonly #exportRange = async ({ detail: { span: shown, format } }: ExportRangeEvent): Promise<void> => {
    const { controller } = this;
    if (controller === null || this.#isExporting) return;
    this.#isExporting = true;
    const span = { from: deviceTime(shown.from), to: deviceTime(shown.to) };
    this.#actions.tell({ level: 'running', text: text.reading });
    try {
      const trace = await controller.api.trace.export(format, 'cluster', span);
      saveText(trace, `trace-${new Date(span.from).toISOString().replaceAll(':', '')}.${format}`);
      this.#actions.tell({ level: 'done', text: text.saved });
    } catch (error) {
      this.#actions.tell({ level: 'error', text: text.notExported(messageOf(error)) });
    } finally {
      this.#isExporting = false;
    }
  };
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-app': LabApp;
  }
}
