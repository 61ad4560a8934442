import { partsOf } from '../../harness/module/path.ts';
import { STORAGE_KEYS } from '../../shared/base/storage-keys.ts';
import type { Classroom } from '../model/classroom.ts';
import type { PageController } from '../model/page-controller.ts';
import { replaceView } from '../site/address-bar.ts';
import { addressedSecret, memberLinkOf, publicAddressOf, showInAddress } from './cluster-address.ts';
import type { Pairing } from './pairing/pairing.ts';
import {
  offerIn,
  parseFragment,
  browserPlatform,
  MemberTab,
  TEXT,
  type ClusterKeys,
} from '../../tab/index.ts';
import type { PageConfig } from '../../shared/config/schema.ts';
import type { NodeNotice } from '../../node/contract/contract.ts';
import type { Tabraft } from '../model/api.ts';
import { BrowserJournal, type Journal } from './api/check/journal.ts';
import { invoke } from './api/cluster-port.ts';
import { createApi, createPort, traceDepsOf, type ApiDeps } from './api/create-api.ts';
import { pageTime } from '../model/page-time.ts';
import { forgetInputs } from '../common/tab-memory.ts';
import { LabCallLog, NoticeLog } from './logs.ts';
import { foundNext, takeCreation } from './viewers/link.ts';
import type { ClusterPort } from '../../harness/cluster/cluster-port.ts';
import { isOfLesson } from '../model/script-rules.ts';
import { RULE_PREFIX } from '../../harness/engine/catalog.ts';
import { SavedTests, Tests } from '../consistency/page-tests.ts';
import { StoragePersistence } from './persistence.ts';
import { LabHandle, NO_NODE } from './tabs/lab-handle.ts';
import type { LiveFeed } from './tabs/live.ts';
import { afterLesson, LessonPlayer } from '../lessons/player.ts';
import type { StatesExcerpt } from '../node/contract.ts';
import type { OfflineCopy } from '../site/offline-copy.ts';
import { buildPageView, statusOf, Refresher } from './page-view.ts';
import { ClusterVerdicts, FirstViolations } from './verdicts/cluster-verdicts.ts';
import { PageVisibility } from './tabs/visibility.ts';
import type { FollowCall, LessonAct, PageView } from '../model/view.ts';
import { takeWorker } from './node-worker.ts';

declare global {
  interface Document {
    /** The browser discarded this tab and then reloaded it. Only Chromium reports this. */
    readonly wasDiscarded?: boolean;
  }
}

const MEMBER_KEY = STORAGE_KEYS.labMember.key();
/** Delays a reload, because the page may have to forward the reload request to other pages. */
const RELOAD_DELAY_MS = 200;
/** How long the check of the stored traces waits for the cluster to become ready. It may never have a quorum. */
const AUDIT_WAIT_MS = 5000;

/** The controller for real tabs. It connects the page's parts and builds the view that components render. */
export class LabController implements PageController {
  view: PageView;
  readonly api: Tabraft;
  readonly callMember: ClusterPort['call'];
  readonly carriedLink = carriedLinkIn(location.hash);
  readonly #tests: Tests;
  readonly #lessons: LessonPlayer;
  readonly #notices: NoticeLog;
  #wasDiscarded = document.wasDiscarded === true;
  readonly #visibility = new PageVisibility(() => this.#member?.tell());
  readonly #keeping = new StoragePersistence(() => this.#changed());
  readonly #calls = new LabCallLog(() => this.#changed());
  #showsHeartbeats = false;
  #isStartingOver = false;
  #openClasses = 0;
  readonly #listeners = new Set<() => void>();
  /** Callbacks that run on every change. In contrast, `#listeners` are throttled, to once a second in a hidden page. */
  readonly #awaiting = new Set<() => void>();
  readonly #refresher = new Refresher(() => {
    this.view = this.#buildView();
    if (this.#member?.canHearOthers !== true) this.#notices.onLinksClosed();
    if (this.#notices.addFaults(this.view)) this.#changed();
    for (const listener of this.#listeners) listener();
  });

  /** Finds this page's cluster, passes the controller to `onCreated`, and starts the node. Throws only fatal errors. */
  static async open(
    config: PageConfig,
    signalingUrl: string,
    copy: Pick<OfflineCopy, 'view' | 'onChange'>,
    onCreated: (controller: LabController) => void,
    platform = browserPlatform(takeWorker),
    journal: Journal = new BrowserJournal(),
  ): Promise<void> {
    const entries = await platform.openCatalog(null).list();
    const listed = new Set(entries.map((entry) => entry.secret));
    const secret = await addressedSecret(platform, listed);
    // A crash can bring back the request to create a cluster. Creating a listed one again would split it in two.
    const bootstrap = secret !== null && takeCreation(secret) && !listed.has(secret);
    const setup = {
      platform,
      config,
      app: null,
      secret,
      bootstrap,
      codec: TEXT,
      memoryKey: MEMBER_KEY,
      outlivesStops: true,
      listCatalog: () => Promise.resolve(entries),
      onListed: (keys: ClusterKeys) => void listed.add(keys.secret),
    };
    await MemberTab.open(setup, async (tab: MemberTab<LabHandle, PageConfig>) => {
      const controller = new LabController(config, signalingUrl, copy, tab, journal, listed);
      onCreated(controller);
      await controller.#start();
    });
  }

  private constructor(
    private readonly config: PageConfig,
    private readonly signalingUrl: string,
    private readonly copy: Pick<OfflineCopy, 'view' | 'onChange'>,
    private readonly tab: MemberTab<LabHandle, PageConfig>,
    private readonly journal: Journal,
    /** The secrets that the browser's catalog is known to list. */
    private readonly listed: ReadonlySet<string>,
  ) {
    this.#notices = new NoticeLog(config.servers, () => this.#member?.status?.name ?? null);
    const deps = this.#apiDeps();
    this.api = createApi(deps);
    const port = createPort(deps, this.api);
    this.callMember = (...call) => port.call(...call);
    this.#tests = this.#createTests(port);
    this.#lessons = this.#createLessons(port);
    addEventListener('pagehide', this.#tests.onPageHide);
    addEventListener('pagehide', this.#lessons.onPageHide);
    addEventListener('pagehide', () => this.#member?.live.remember());
    this.view = this.#buildView();
    document.addEventListener('visibilitychange', this.#look);
    void this.#keeping.look();
    if (this.#wasDiscarded)
      this.#notify({ level: 'warning', text: 'The browser discarded this tab to save memory.' });
    copy.onChange = () => this.#changed();
  }

  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  get tabLink(): string {
    const { keys } = this.tab.supervisor;
    return this.listed.has(keys.secret) ? publicAddressOf(keys) : memberLinkOf(keys);
  }

  async excerpt(...query: Parameters<PageController['excerpt']>): Promise<StatesExcerpt> {
    if (this.#member === null) throw new Error(NO_NODE);
    return this.#member.excerpt(...query);
  }

  readonly storyEvents: NonNullable<PageController['storyEvents']> = async (subject) =>
    (await import('./api/story-trace.ts')).storyEvents(traceDepsOf(this.#apiDeps()), subject);

  async pairing(): Promise<Pairing> {
    if (this.#member === null) throw new Error(NO_NODE);
    return this.#member.pairing();
  }

  async openClass(onChange: () => void): Promise<Classroom> {
    const loaded = await import('./viewers/teacher.ts');
    const network = { config: this.config, signalingUrl: this.signalingUrl };
    const teacher = await loaded.Teacher.open(network, onChange, () => {
      this.#openClasses -= 1;
      this.#look();
    });
    this.#openClasses += 1;
    this.#look();
    return teacher;
  }

  async newCluster(): Promise<void> {
    await this.tab.supervisor.createAnother();
  }

  reloadAll(): void {
    this.#member?.reloadOthers();
    this.#reload();
  }

  #reload(): void {
    if (this.#canReload) setTimeout(() => location.reload(), RELOAD_DELAY_MS);
  }

  /** A reload is safe if the page can load again and the node's data is persistent. */
  get #canReload(): boolean {
    return this.#canLoad && this.config.storage.kind !== 'memory';
  }

  get #canLoad(): boolean {
    return this.copy.view.state === 'ready' || this.#member?.signaling.state !== 'lost';
  }

  startOver(): void {
    if (!this.#canLoad)
      throw new Error('The page cannot reload: the server is unreachable, and there is no offline copy.');
    if (this.#isStartingOver) return;
    const secret = this.tab.setup.platform.createSecret();
    foundNext(secret);
    this.#member?.startOthersOver(secret);
    this.#startOverIn(secret);
  }

  /** Reloads the page in another cluster, without the calls, inputs and test of this one. */
  #startOverIn(secret: string): void {
    if (!this.#canLoad || this.#isStartingOver) return;
    this.#isStartingOver = true;
    const reload = async (): Promise<void> => {
      const keys = await this.tab.setup.platform.deriveKeys(secret, null);
      removeEventListener('pagehide', this.#tests.onPageHide);
      forgetInputs();
      replaceView(null);
      showInAddress(keys);
      location.reload();
    };
    setTimeout(() => void reload(), RELOAD_DELAY_MS);
  }

  async keepData(): Promise<void> {
    await this.#keeping.ask();
  }

  dismissDiscarded(): void {
    this.#wasDiscarded = false;
    this.#changed();
  }

  lesson(act: LessonAct): void {
    this.#lessons.act(act);
  }

  /**
   * Records a call, and polls the nodes when it completes. A read would otherwise not trigger polling, because it
   * changes no node's status.
   */
  readonly follow: FollowCall = (call) => {
    const onResult = this.#calls.follow(call);
    return (result) => {
      onResult(result);
      this.#member?.live.wake();
    };
  };

  showHeartbeats(isShown: boolean): void {
    if (isShown === this.#showsHeartbeats) return;
    this.#showsHeartbeats = isShown;
    this.#member?.live.wake();
  }

  get #member(): LabHandle | null {
    return this.tab.supervisor.run;
  }

  // ── Parts ─────────────────────────────────────────────────────────────────────────────────────

  async #start(): Promise<void> {
    let { keys } = this.tab.supervisor;
    let verdicts = this.#createVerdicts(keys.clusterId);
    let live: LiveFeed | null = null;
    await this.tab.start({
      onNamed: () => showInAddress(this.tab.supervisor.keys),
      onChange: () => this.#changed(),
      onNotice: (notice) => this.#notify(notice),
      createHandle: (options) => {
        // End all watches and lock requests if the tab has moved to another cluster.
        if (options.keys !== keys) this.tab.data.end(null);
        if (options.keys.clusterId !== keys.clusterId) {
          verdicts = this.#createVerdicts(options.keys.clusterId);
          live = null;
          this.#tests.forgetResults();
          this.#calls.list = [];
          this.#notices.clear();
        }
        ({ keys } = options);
        this.#notices.onLinksClosed();
        const handle = new LabHandle(options, this.signalingUrl, {
          verdicts,
          onCall: (method, args) => invoke(this.api, method, args),
          runningTest: () => this.#tests.running ?? this.#lessons.running,
          showsHeartbeats: () => this.#showsHeartbeats,
          sight: () => this.#visibility.now,
          canReload: () => this.#canReload,
          onReload: () => this.#reload(),
          onStartOver: (secret) => this.#startOverIn(secret),
          onTestAbandoned: () => void this.#clearAbandonedRules(),
        });
        if (live !== null) handle.live.resume(live);
        ({ live } = handle);
        handle.setWatching(this.#isWatching);
        return handle;
      },
    });
  }

  #createVerdicts(clusterId: string): ClusterVerdicts {
    // A read may still be in flight when the tab moves to another cluster, which must not hear of its result.
    const member = (): LabHandle | null =>
      this.tab.supervisor.keys.clusterId === clusterId ? this.#member : null;
    let started: Promise<unknown> | undefined;
    return new ClusterVerdicts(new FirstViolations(this.tab.setup.platform.tabStorage, clusterId), {
      read: async (memberId, after) => {
        // Reading a busy hour's traces takes seconds of CPU time, which the tabs first need to connect and elect.
        await (started ??= this.api.ready(AUDIT_WAIT_MS).catch(() => undefined));
        return (await member()?.evidence(memberId, after)) ?? null;
      },
      witnesses: () => member()?.witnesses ?? [],
      share: (violations) => member()?.shareViolations(violations),
      onChange: () => this.#changed(),
    });
  }

  #apiDeps(): ApiDeps {
    return {
      config: this.config,
      data: this.tab.data,
      journal: this.journal,
      platform: this.tab.setup.platform,
      clusterId: () => this.tab.supervisor.keys.clusterId,
      member: () => this.#member,
      status: () => ({
        ...statusOf(this.#member, this.tab.supervisor.keys.clusterId),
        ...(this.config.storage.kind === 'memory' && { isInMemory: true }),
      }),
      link: () => memberLinkOf(this.tab.supervisor.keys),
      view: () => this.#buildView(),
      startedAt: () => this.tab.supervisor.startedAt,
      isCreating: () => this.tab.supervisor.isCreating,
      restart: (wipe) => this.tab.supervisor.restart(wipe),
      startAnew: () => this.tab.supervisor.startAnew(),
      isTesting: () => this.#isScripted,
      tests: () => this.#tests,
      onWarning: (text) => this.#notify({ level: 'warning', text }),
      onChange: (listener) => {
        this.#awaiting.add(listener);
        return () => this.#awaiting.delete(listener);
      },
    };
  }

  #createTests(port: ClusterPort): Tests {
    return new Tests({
      port,
      saved: new SavedTests(this.tab.setup.platform.tabStorage, () => this.tab.supervisor.keys.clusterId),
      modulePath: this.config.algorithm,
      condition: () => this.#buildView(),
      onAbandoned: () => this.#clearAbandonedRules(),
      testers: () => this.#testers(),
      runningLesson: () => this.#lessons.running,
      onChange: () => this.#changed(),
      onRunning: () => this.#member?.tell(),
    });
  }

  #createLessons(port: ClusterPort): LessonPlayer {
    return new LessonPlayer({
      stage: {
        port,
        follow: this.follow,
        // Use the latest calls, because `this.view` may not include the response that the lesson just received.
        view: () => ({ ...this.view, live: { ...this.view.live, calls: this.#calls.list } }),
        subscribe: (listener) => this.subscribe(listener),
        transferLeadership: (name) => this.api.raft.transferLeadership(name),
        limits: this.config.limits,
        replaceVoterMs: this.config.timing.replaceVoterMs,
      },
      view: () => this.#buildView(),
      testers: () => this.#testers(),
      onChange: () => this.#changed(),
      onRunning: () => {
        // Each lesson starts with an empty call log.
        this.#calls.list = this.#lessons.running === null ? afterLesson(this.#calls.list, pageTime()) : [];
        this.#look();
        this.#member?.live.wake();
        this.#member?.tell();
      },
    });
  }

  // ── Shared state and notifications ────────────────────────────────────────────────────────────

  /** A hidden page watches the nodes only for a running lesson, or for a class that follows it. */
  get #isWatching(): boolean {
    return document.visibilityState === 'visible' || this.#lessons.running !== null || this.#openClasses > 0;
  }

  readonly #look = (): void => {
    this.#member?.setWatching(this.#isWatching);
    this.#changed();
  };

  #notify(notice: NodeNotice): void {
    this.#notices.add(notice);
    this.#changed();
  }

  #changed(): void {
    for (const check of this.#awaiting) check();
    this.#refresher.changed();
  }

  #buildView(): PageView {
    const { keys } = this.tab.supervisor;
    return buildPageView(this.#member, {
      clusterId: keys.clusterId,
      signalingUrl: this.signalingUrl,
      joinLink: memberLinkOf(keys),
      notices: [...this.#notices.notices],
      offline: this.copy.view,
      targetVoters: this.config.servers.length,
      ...(this.config.algorithm !== undefined && {
        algorithmFile: partsOf(this.config.algorithm).file,
      }),
      test: this.#tests.view,
      lesson: this.#lessons.view,
      isScripted: this.#isScripted,
      canReloadAll: this.#canReload && !this.#isScripted,
      keeping: this.#keeping.view,
      wasDiscarded: this.#wasDiscarded,
      calls: this.#calls.list,
    });
  }

  get #isScripted(): boolean {
    return (this.#tests.running ?? this.#lessons.running) !== null || this.#testers().length > 0;
  }

  /** The names of other members whose tabs run a test or a lesson. */
  #testers(): string[] {
    const testing = this.#member?.testers() ?? [];
    const members = this.#member?.members ?? [];
    return members.filter(({ id }) => testing.includes(id)).map(({ name }) => name);
  }

  /** Clears the fault rules of a test or lesson that could not finish. Nothing else would remove them. */
  async #clearAbandonedRules(): Promise<void> {
    const isAbandoned = (id: string): boolean =>
      isOfLesson({ id })
        ? this.#lessons.running === null
        : id.startsWith(RULE_PREFIX) && this.#tests.running === null;
    const ids = (this.#member?.rules() ?? []).map(({ id }) => id).filter(isAbandoned);
    if (ids.length === 0) return;
    await this.api.faults
      .clear(ids)
      .catch((error: unknown) => this.#notify({ level: 'error', text: String(error) }));
  }
}

/** Returns a link that has another device's pairing code. `showInAddress` drops it, so a reload does not answer it again. */
function carriedLinkIn(hash: string): string | null {
  return parseFragment(hash).kind === 'secret' && offerIn(hash) !== null ? hash : null;
}
