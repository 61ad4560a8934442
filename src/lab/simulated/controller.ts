import { applyUrlOverrides, parseConfig, type PageConfig } from '../../config/schema.ts';
import { messageOf } from '../../core/error-text.ts';
import { findNode } from '../../sim/steered/actor.ts';
import { linkOf } from '../../sim/steered/link.ts';
import { MAX_TEXT_BYTES } from '../../sim/steered/script.ts';
import { APPEND_BYTES } from '../../sim/steered/steered-run.ts';
import type { Tabraft } from '../api.ts';
import { invoke } from '../api/cluster-port.ts';
import type { Moments } from '../common/playback/moments.ts';
import { Playback } from '../common/playback/playback.ts';
import type { ClusterPort } from '../consistency/cluster.ts';
import { Lessons } from '../learn/lessons/player.ts';
import { disorderIn, sceneOf } from '../learn/lessons/scene.ts';
import type { StatesExcerpt } from '../node/contract.ts';
import { excerptOf } from '../node/excerpt.ts';
import { pageTime } from '../page-time.ts';
import { stateOf, type LessonAct, type PageController, type PageView } from '../view.ts';
import { createSimulatedApi } from './api.ts';
import type { SimulatedView, Steer } from './contract.ts';
import { WorldView } from './world-view.ts';
import { FIRST_SETUP, Player } from './player.ts';
import * as text from './texts/player.ts';

/** The parts of a view that only real tabs have. */
const OF_REAL_TABS = {
  phaseDetail: null,
  isRefused: false,
  isSupplied: false,
  isReplaced: false,
  signaling: { state: 'connected', url: '', detail: null },
  offline: { state: 'ready', detail: null, update: null },
  blockedBy: null,
  devices: [],
  joinLink: '',
  test: null,
  keeping: { state: 'unknown', isDeletedUnused: false },
  wasDiscarded: false,
} as const satisfies Partial<PageView>;

const reject = (): Promise<never> => Promise.reject(new Error(text.needsRealTabs));

/** A simulated cluster behind the lab's views. It needs no document: `page.ts` gives it frames and shows it. */
export class SimulatedController implements PageController {
  readonly carriedLink = null;
  readonly pairing = reject;
  readonly openClass = reject;
  readonly newCluster = reject;
  readonly keepData = reject;
  readonly player: Player;
  readonly playback = new Playback(pageTime, {
    now: () => this.now(),
    isPaused: () => this.player.isPaused,
    flights: () => this.#observer.flights(),
  });
  #observer!: WorldView;
  #seat = 'A';
  /** Null: something has changed since it was built. */
  #view: PageView | null = null;
  readonly #config = configOf();
  #lessons: Lessons;
  readonly #listeners = new Set<() => void>();
  /** A lesson looks after each slice of virtual time, and the page less often. */
  readonly #watchers = new Set<() => void>();

  /** `address` is that of the page, without a fragment. */
  constructor(private readonly address: string) {
    this.player = new Player({
      onRun: (run) => {
        this.#observer = new WorldView(run);
        this.#view = null;
      },
      onSlice: () => {
        this.#observer.catchUp();
        this.#view = null;
        for (const watcher of this.#watchers) watcher();
      },
      onChange: () => (this.#view = null),
    });
    this.#lessons = this.#createLessons();
  }

  get view(): PageView {
    return (this.#view ??= this.#buildView());
  }

  get api(): Tabraft {
    return this.#apiAt(this.#seat);
  }

  get moments(): Moments {
    return this.#observer.moments;
  }

  now(): number {
    return this.player.run.now();
  }

  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Tells the listeners if the view has changed since it was last read. */
  refresh(): void {
    if (this.#view === null) for (const listener of this.#listeners) listener();
  }

  async excerpt(filter: string, limit: number, valueLength: number): Promise<StatesExcerpt> {
    const node = findNode(this.player.run.world, this.#seat);
    return node === undefined
      ? { rows: [], matching: 0, total: 0 }
      : excerptOf(node.values, filter, limit, valueLength);
  }

  dismissDiscarded(): void {
    // A simulated node is never discarded.
  }

  lesson(act: LessonAct): void {
    if (act.do === 'begin') this.#report(this.#begin(act.name));
    else {
      this.#lessons.act(act);
      this.player.setPaused(false);
    }
  }

  steer(steer: Steer): void {
    this.#report(this.perform(steer));
  }

  /** Resolves once the run is where the person wants it. */
  async perform(steer: Steer): Promise<unknown> {
    const { player } = this;
    this.#view = null;
    if (steer.do !== 'pause' && steer.do !== 'speed') this.playback.live();
    if (['seek', 'start', 'break', 'open'].includes(steer.do)) this.#forgetLesson();
    if (['start', 'break', 'open'].includes(steer.do)) this.#seat = 'A';
    switch (steer.do) {
      case 'play':
      case 'pause': {
        player.setPaused(steer.do === 'pause');
        return;
      }
      case 'speed':
        return (player.speed = steer.speed);
      case 'seat':
        return (this.#seat = steer.name);
      case 'next':
        return player.next(steer.until);
      case 'seek':
        return player.seek(steer.ms);
      case 'act':
        return player.act(steer.act);
      case 'start':
        return player.start(steer.setup);
      case 'break':
        return player.seekViolation(steer.setup);
      case 'open':
        return player.open(steer.link);
    }
  }

  #report(work: Promise<unknown>): void {
    work.catch((error: unknown) => {
      this.player.notice = { level: 'error', text: messageOf(error) };
      this.#view = null;
    });
  }

  /** Each lesson gets a new cluster of three that has elected its leader. */
  async #begin(name: string): Promise<void> {
    const { player } = this;
    await this.perform({ do: 'start', setup: FIRST_SETUP });
    await player.skipUntil(() => disorderIn(sceneOf(this.view, this.now())) === null);
    player.speed = 1;
    this.#lessons.act({ do: 'begin', name });
  }

  /** A lesson cannot follow into another time. It must not heal the new run either, so it is cut off from it. */
  #forgetLesson(): void {
    const former = this.#lessons;
    this.#lessons = this.#createLessons();
    this.#watchers.clear();
    former.act({ do: 'leave' });
  }

  #apiAt(name: string): Tabraft {
    return createSimulatedApi(
      { config: this.#config, player: this.player, observer: () => this.#observer },
      name,
    );
  }

  #createLessons(): Lessons {
    const { player } = this;
    /** Never settles once the lesson is forgotten. */
    const inLesson = <T>(call: () => Promise<T>): Promise<T> =>
      this.#lessons === lessons ? call() : new Promise(() => undefined);
    const port: ClusterPort = {
      status: () => this.api.status(),
      call: (member, method, args) => inLesson(() => invoke(this.#apiAt(member), method, args)),
      setRules: (rules) =>
        inLesson(async () => {
          await player.act(['set-rules', [...rules]]);
        }),
      clearRules: (ids) =>
        inLesson(async () => {
          await this.api.faults.clear([...ids]);
        }),
      links: () => this.api.faults.links(),
      act: (action, member) => inLesson(() => this.api.node[action as keyof Tabraft['node']](member)),
    };
    const lessons: Lessons = new Lessons({
      stage: {
        port,
        clock: { now: () => player.ms, after: (...timer) => player.after(...timer) },
        view: () => this.view,
        subscribe: (listener) => {
          this.#watchers.add(listener);
          return () => this.#watchers.delete(listener);
        },
        transferLeadership: (name) => inLesson(() => this.api.raft.transferLeadership(name)),
        limits: this.#config.limits,
        replaceVoterMs: null,
      },
      view: () => this.view,
      ruleIds: () => [],
      testers: () => [],
      onChange: () => (this.#view = null),
      onRunning: () => undefined,
    });
    return lessons;
  }

  #buildView(): PageView {
    const observer = this.#observer;
    const { rules, nodes, live } = observer.picture();
    const status = observer.status(this.#seat);
    const state = stateOf(nodes, this.#seat);
    const isUp = state === 'running' || state === 'paused';
    return {
      ...OF_REAL_TABS,
      phase: !isUp ? 'crashed' : status.leader === null ? 'no-quorum' : 'ready',
      paused: state === 'paused',
      status,
      rules,
      nodes,
      live,
      links: observer.links(),
      notices: observer.notices,
      targetVoters: status.members.length,
      lesson: this.#lessons.view,
      simulated: this.#simulatedView(text.seat(this.#seat, isUp, status.leader)),
    };
  }

  #simulatedView(seatText: string): SimulatedView {
    const { timeline, run, ms, speed, isPaused, isSeeking, notice } = this.player;
    const { script } = timeline;
    const { violation } = run;
    const ending =
      violation === null
        ? text.atLimit
        : text.violated(violation.invariant, this.#observer.violationDetail());
    return {
      setup: timeline.setup,
      ms,
      endMs: timeline.end[1],
      date: this.now(),
      speed,
      isPaused,
      isSeeking,
      hash: script.hash,
      link: isPaused && !isSeeking ? this.address + linkOf(script) : null,
      seat: this.#seat,
      seatText,
      messages: this.#observer.messages(),
      notice:
        run.isOver && !isSeeking ? { level: violation === null ? 'info' : 'error', text: ending } : notice,
    };
  }
}

/** The defaults, because a link must run the same on every server. Keys and values are short, because it holds them. */
function configOf(): PageConfig {
  const parsed = parseConfig({});
  const page = parsed.ok ? applyUrlOverrides(parsed.config, new URLSearchParams()) : parsed;
  if (!page.ok) throw new Error(page.problems.join('; '));
  const limits = { keyBytes: MAX_TEXT_BYTES, valueBytes: MAX_TEXT_BYTES, appendBytes: APPEND_BYTES };
  return { ...page.config, limits: { ...page.config.limits, ...limits } };
}
