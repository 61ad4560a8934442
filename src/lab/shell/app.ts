import { LitElement, html, nothing, type ReactiveController, type ReactiveControllerHost } from 'lit';
import { customElement, property, query, state } from 'lit/decorators.js';
import { algorithmsIn, busyAlgorithm } from '../model/algorithms.ts';
import { hasLog, isAlgorithm, isBuiltIn } from '../../harness/cluster/algorithms.ts';
import type { ReadEntry } from '../inspect/logs/entry.ts';
import { messageOf } from '../../core/common/error-text.ts';
import { clusterOf } from '../notices/news.ts';
import type { PageController } from '../model/page-controller.ts';
import type { OpenPairing } from '../model/pairing.ts';
import type { Fatal } from '../site/start-error.ts';
import './frame/announcer.ts';
import { showInTabStrip } from './frame/announcer.ts';
import { styles } from './app-styles.ts';
import '../diagram/cluster.ts';
import type { ConfirmDialog } from './frame/confirm-dialog.ts';
import './frame/fatal-error.ts';
import './frame/footer.ts';
import { ArrivedEvent } from '../common/go-to.ts';
import './frame/header.ts';
import '../common/look/library.ts';
import type { TourRecorder } from '../start/progress.ts';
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
import type { TimelineSection } from '../inspect/timeline/section.ts';
import type { ExportRangeEvent } from '../inspect/timeline/timeline.ts';
import { TabMemory } from '../common/tab-memory.ts';
import type { PageParts } from './sections/section.ts';
import type { SectionId } from './sections/sections.ts';
import { deviceTime, pageTime } from '../model/page-time.ts';
import * as text from '../texts/shell.ts';
import type { PageView, TimelineSpan } from '../model/view.ts';
import { PRESENT, viewOf, sectionNamed, sectionsOf, type View } from './sections/views.ts';
import { whenVisible } from '../common/visibility.ts';
import type { Algorithm } from '../model/api.ts';

/** The algorithm selected with the stage's switch, which the stage, the forms and the tour's test all use. */
class ChosenAlgorithm {
  /** Null until the user chooses. */
  #algorithm: Algorithm | null;
  /** The current simulation's setup as JSON, used to detect a new run. Undefined for real tabs. */
  #setup: string | undefined;
  #hadModule = false;

  constructor(host: LitElement, name: string) {
    const { before } = new TabMemory(host, name, () => ({ algorithm: this.#algorithm }));
    this.#algorithm = isAlgorithm(before.algorithm) ? before.algorithm : null;
    host.addEventListener('tabraft-algorithm', ({ detail }) => {
      this.#algorithm = detail;
      host.requestUpdate();
    });
  }

  /**
   * Returns the selected algorithm, by default the user's module if there is one. A new simulation resets it to the one
   * that its background clients use.
   */
  of(view: PageView): Algorithm {
    const setup = view.simulated?.setup;
    if (setup !== undefined && JSON.stringify(setup) !== this.#setup) {
      // To leave a run of the module, the user has just chosen another algorithm.
      const isChosen = this.#hadModule && this.#algorithm !== 'custom';
      if (!isChosen) this.#algorithm = busyAlgorithm(setup);
      this.#setup = JSON.stringify(setup);
      this.#hadModule = setup.kind === 'module';
    }
    // A simulated run has either the module or the built-in algorithms.
    const offered = algorithmsIn(view).filter(
      (one) => setup === undefined || isBuiltIn(one) !== this.#hadModule,
    );
    return offered.find((one) => one === this.#algorithm) ?? offered.find((one) => !isBuiltIn(one)) ?? 'raft';
  }
}

/** Subscribes to the current page controller while the host is connected. */
class ViewSubscription implements ReactiveController {
  #followed: PageController | null = null;
  #unsubscribe: (() => void) | null = null;

  constructor(
    private readonly host: ReactiveControllerHost,
    private readonly current: () => PageController | null,
  ) {
    host.addController(this);
  }

  hostConnected(): void {
    this.#follow(this.current());
  }

  hostUpdate(): void {
    this.#follow(this.current());
  }

  hostDisconnected(): void {
    this.#follow(null);
  }

  #follow(controller: PageController | null): void {
    if (controller === this.#followed) return;
    this.#unsubscribe?.();
    this.#followed = controller;
    this.#unsubscribe = controller?.subscribe(() => this.host.requestUpdate()) ?? null;
  }
}

/** Selects the section elements and the stage. */
const REDRAWN = '.columns [id]';

/** A section is scrolled into view if less than this much of it is visible. */
const MIN_SHOWN_PX = 160;

/** A simulated cluster's controller has its own playback. Rewinding replaces its `moments`. */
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
  readonly #sections = sectionsOf(this.isSimulated);
  readonly #views = new SectionViews(this, REDRAWN, this.#sections);
  readonly #states = new LocalStates(
    this,
    () => this.controller,
    () => this.#views.isVisible('data'),
    () => this.showsModule,
  );
  readonly #locks = new LockRequests(
    this,
    () => this.controller,
    () => !this.isSimulated && this.#views.isVisible('data'),
  );
  /**
   * Saves the selected section across reloads. The URL is not enough, because it does not name the section in
   * presentation mode, or while the other cluster (real or simulated) is shown.
   */
  readonly #memory = new TabMemory(this, this.isSimulated ? 'simulated-place' : 'place', () => ({
    here: this.here,
  }));
  /** The visible section. */
  @state() here: SectionId = sectionNamed(this.#memory.before.here, this.isSimulated);
  #recorded: PageView | null = null;
  readonly #actions = new PageActions(this, this.#locks, {
    controller: () => this.controller,
    isSimulated: this.isSimulated,
    ask: async (question) => (await this.dialog?.ask(question)) === true,
  });
  @state() private wanted = '';
  /** The visible lesson screen, or null if there is none. */
  @state() private said: TurnToEvent['detail'] = null;
  /** Null until the tour's module has loaded, and always for a simulated cluster. */
  #tour: TourRecorder | null = null;
  #isSeen = false;
  #isExporting = false;

  /** The simulated cluster gets a separate instance of this element, so that it shares no state with the real one. */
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

  get showsModule(): boolean {
    const view = this.controller?.view;
    return view !== undefined && !isBuiltIn(this.#algorithm.of(view));
  }

  get #shownView(): View | undefined {
    return viewOf(this.here, this.isSimulated);
  }

  override render(): unknown {
    const view = this.controller?.view ?? null;
    if (view !== null) return this.#renderPage(view);
    return html`<div class="page">
      <tabraft-header></tabraft-header>
      ${this.fatal === null ? html`<p class="starting" role="status">${text.starting}</p>` : this.#renderFatal()}
    </div>`;
  }

  /** Loads the current view once the page is visible. Joining the cluster does not need it. */
  override firstUpdated(): void {
    // Load the cluster watchers even in a hidden tab. The tour tracks hidden tabs too, and the server may be
    // unreachable by the time the tab becomes visible.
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
    part: () => Promise<unknown> = () => Promise.all([this.#loadView(), import('./later.ts')]),
  ): Promise<void> {
    try {
      await part();
    } catch (error) {
      this.#actions.tell({ level: 'error', text: text.notLoaded(messageOf(error)) });
    }
  }

  #loadView(): Promise<unknown> {
    const sections = this.#shownView?.sections ?? [];
    return Promise.all(sections.flatMap(({ load }) => load?.() ?? []));
  }

  override willUpdate(changed: Map<PropertyKey, unknown>): void {
    // Open the Join section if the page's link contains another device's pairing code.
    if (changed.has('controller') && (this.controller?.carriedLink ?? null) !== null) this.here = 'join';
    if (changed.has('here') && this.#isSeen) void this.#load();
    const view = this.controller?.view ?? null;
    if (view === null || view === this.#recorded) return;
    if (this.#recorded === null) this.#actions.operations.enter(clusterOf(view));
    else if (clusterOf(view) !== clusterOf(this.#recorded)) this.#enter(clusterOf(view));
    this.#recorded = view;
    if (view.live.nodes.length > 0 && !this.isSimulated) this.#moments.add(momentOf(view, pageTime()));
  }

  #enter(cluster: string): void {
    this.#actions.enter(cluster);
    this.#own.moments = new Moments();
    this.#own.playback.live();
  }

  override updated(): void {
    const view = this.controller?.view;
    if (view === undefined) return;
    this.#actions.class?.show(view, this.said?.at ?? 0);
    const showsDetails = this.renderRoot.querySelector('tabraft-cluster')?.showsDetails === true;
    const shown = this.#sections.find(({ id }) => id === this.here);
    this.controller?.showHeartbeats?.(showsDetails || shown?.showsHeartbeats === true);
    if (!this.isSimulated) showInTabStrip(view, this.showsModule);
  }

  #renderPage(current: PageView): unknown {
    return html`
      <main class="page" ?data-task=${this.#hasTask(current)}>
        <button class="skip" @click=${this.#skip}>${text.skip}</button>
        <tabraft-announcer .view=${current} .showsModule=${this.showsModule}></tabraft-announcer>
        <tabraft-header
          .view=${current}
          .here=${this.here}
          @present=${() => this.showPlace(PRESENT)}
        ></tabraft-header>
        ${this.#renderFatal()}
        <div class="columns" data-view=${this.#shownView?.id ?? nothing}>
          <tabraft-cluster
            id="cluster"
            .view=${this.#views.of('cluster', current)}
            .algorithm=${this.#algorithm.of(current)}
            .said=${this.here === 'lessons' && current.lesson !== null ? this.said : null}
            .playback=${this.#playback}
            .moments=${this.#moments}
          ></tabraft-cluster>
          <div class="panel">
            <div class="scroller">
              <div class="place">
                ${this.#nav()} ${this.#raftNote(current)} ${this.#renderSections(current)}
              </div>
              <tabraft-footer
                .view=${this.isSimulated ? null : current}
                .showsDiagnostics=${this.#shownView?.id === 'inspect'}
              ></tabraft-footer>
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

  /** Whether a lesson or challenge is shown, for which the user needs to see both the stage and the panel. */
  #hasTask({ lesson, simulated }: PageView): boolean {
    if (this.here === 'lessons') return lesson !== null && this.said !== null;
    return this.here === 'challenges' && (simulated?.grade ?? null) !== null;
  }

  #nav(): unknown {
    const sections = this.#shownView?.sections ?? [];
    if (sections.length < 2) return nothing;
    return html`<tabraft-section-nav .places=${sections} .here=${this.here}></tabraft-section-nav>`;
  }

  #raftNote(current: PageView): unknown {
    const algorithm = this.#algorithm.of(current);
    const isOfRaft = this.#sections.some((section) => section.id === this.here && section.isOfRaft === true);
    return isOfRaft && !hasLog(algorithm)
      ? html`<p class="small soft">
          ${current.simulated?.module ? text.lacksRaft : text.showsRaft[algorithm]}
        </p>`
      : nothing;
  }

  /** All sections stay in the document, so that they keep the user's input and selections. */
  #renderSections(current: PageView): unknown {
    const parts: PageParts = {
      current,
      algorithm: this.#algorithm.of(current),
      playback: this.#playback,
      moments: this.#moments,
      records: this.#actions.operations.list,
      states: this.#states,
      locks: this.#locks,
      tour: this.#tour,
      classroom: this.#actions.class,
      wanted: this.wanted,
      carriedLink: this.controller?.carriedLink ?? null,
      pairing: this.#pairing,
      readEntry: this.#readEntry,
      exportRange: this.#exportRange,
    };
    const lacksRaft = current.simulated?.module !== undefined;
    return this.#sections.map(({ id, render, isOfRaft = false }) =>
      render(
        { id, isHidden: id !== this.here || (isOfRaft && lacksRaft), view: this.#views.of(id, current) },
        parts,
      ),
    );
  }

  #renderFatal(): unknown {
    return this.fatal === null
      ? nothing
      : html`<tabraft-fatal-error .fatal=${this.fatal}></tabraft-fatal-error>`;
  }

  /** Switches to a section, or to Present, without scrolling. */
  arriveAt(place: string): void {
    this.isPresenting = place === PRESENT;
    if (this.isPresenting) void this.#loadPresent();
    else this.here = sectionNamed(place, this.isSimulated);
    this.dispatchEvent(new ArrivedEvent({ isSimulated: this.isSimulated, place }));
  }

  showPlace(id: string): void {
    this.arriveAt(id);
    if (this.isPresenting) return;
    void this.updateComplete.then(() => {
      const scroller = this.renderRoot.querySelector('.scroller');
      if (scroller === null) return;
      scroller.scrollTo(0, 0);
      // On a narrow screen, also scroll the window if the panel's top is above it or near its lower edge.
      const { top } = scroller.getBoundingClientRect();
      if (top < 0 || top > innerHeight - MIN_SHOWN_PX) scroller.scrollIntoView();
    });
  }

  readonly #skip = (): Promise<void> =>
    this.#load(async () => {
      const [{ focusFirstControl }] = await Promise.all([import('./later.ts'), this.#loadView()]);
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

  /** Replays a lesson's time span in slow motion. Null ends the replay, because the user has moved on. */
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
    // Reset first, so that a repeated query still replaces anything that the user has typed since.
    this.wanted = '';
    this.#views.renew('timeline');
    await this.updateComplete;
    this.wanted = words;
  }

  async #reveal({ node, seq }: EventPlace): Promise<void> {
    this.arriveAt('timeline');
    await this.#load();
    // Refresh the timeline, which may have missed the newest events while it was hidden.
    this.#views.renew('timeline');
    await this.updateComplete;
    await this.timeline?.updateComplete;
    const isShown = (await this.timeline?.reveal(node, seq)) ?? false;
    if (!isShown) this.#actions.tell({ level: 'error', text: text.eventGone });
  }

  readonly #exportRange = async ({ detail: { span: shown, format } }: ExportRangeEvent): Promise<void> => {
    const { controller } = this;
    if (controller === null || this.#isExporting) return;
    this.#isExporting = true;
    // The nodes' traces are read at different moments, so later events could lack their causes.
    const span = {
      from: deviceTime(shown.from),
      to: deviceTime(Math.max(shown.from, Math.min(shown.to, pageTime()))),
    };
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
