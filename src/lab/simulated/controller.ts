import { applyUrlOverrides, parseConfig, type PageConfig } from '../../shared/config/schema.ts';
import { messageOf } from '../../core/common/error-text.ts';
import { broken } from '../../core/common/assert.ts';
import type { ModuleRun } from '../../sim/steered/module-run.ts';
import { linkOf, scriptIn } from '../../sim/steered/link.ts';
import { MAX_TEXT_BYTES } from '../../sim/steered/script.ts';
import { APPEND_BYTES, SteeredRun } from '../../sim/steered/steered-run.ts';
import { nameOf, withNames } from '../../sim/world/world.ts';
import type { Tabraft } from '../model/api.ts';
import type { PageController } from '../model/page-controller.ts';
import { invoke } from '../real/api/cluster-port.ts';
import { challengeOf, Grader } from './challenges.ts';
import type { Moments } from '../playback/moments.ts';
import { Playback } from '../playback/playback.ts';
import type { ClusterPort } from '../../harness/cluster/cluster-port.ts';
import { afterLesson, LessonPlayer } from '../lessons/player.ts';
import { disorderIn, sceneOf } from '../lessons/scene.ts';
import type { StatesExcerpt } from '../node/contract.ts';
import { pageTime } from '../model/page-time.ts';
import { stateOf, type LessonAct, type PageView } from '../model/view.ts';
import { createSimulatedApi } from './api.ts';
import type { SimulatedView, Steer } from '../model/simulation.ts';
import { whatIsOff } from './safety-rules.ts';
import { WorldView } from './world-view.ts';
import { FIRST_SETUP, Player, type LoadModule } from './player.ts';
import type { ModuleView } from './module-view.ts';
import * as text from '../texts/simulated.ts';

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

/**
 * The controller for a simulated cluster. It does not use the DOM: the shell supplies frames and renders it.
 *
 * It runs the node simulator, because the simulator of whole tabs lacks the core's mutants and per-step invariants.
 */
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
  /** The file name of the user's module, if the server is known to have one. */
  algorithmFile: string | undefined;
  #observer!: WorldView | ModuleView;
  #grader: Grader | null = null;
  #wasSolved = false;
  #seat = 'A';
  /** The cached view. Null after a change. */
  #view: PageView | null = null;
  readonly #config = configOf();
  #lessons: LessonPlayer;
  #isInLesson = false;
  #lessonEndedAt = Infinity;
  /** The view from just before the last rewind. A running lesson sees this view until the run catches up again. */
  #latestView: PageView | null = null;
  readonly #listeners = new Set<() => void>();
  /** Lesson callbacks, which run after each slice of virtual time. The page's `#listeners` run less often. */
  readonly #watchers = new Set<() => void>();

  /** `address` is the page's URL without the fragment. */
  constructor(
    private readonly address: string,
    loadModule: LoadModule = () => Promise.resolve(text.noModule),
  ) {
    this.player = new Player({
      loadModule,
      onRun: (run) => {
        const challenge = challengeOf(run.setup);
        const isBuiltIn = run instanceof SteeredRun;
        this.#grader = isBuiltIn && challenge !== undefined ? new Grader(challenge, run) : null;
        this.#observer = isBuiltIn
          ? new WorldView(run)
          : (this.player.kit ?? broken('a run has its kit')).createView(run);
        this.#view = null;
      },
      onSlice: () => {
        this.#observer.catchUp();
        this.#pauseIfSolved();
        this.#view = null;
        if (!this.player.timeline.isInPast) for (const watcher of this.#watchers) watcher();
      },
      onChange: () => (this.#view = null),
      onRewind: () => (this.#latestView = this.#isInLesson ? this.view : null),
      lessonAwaits: () => {
        if (!this.#isInLesson) return null;
        return (this.#lessons.view?.now.kind ?? 'busy') === 'busy' ? 'cluster' : 'reader';
      },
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

  excerpt(filter: string, limit: number, valueLength: number): Promise<StatesExcerpt> {
    return this.#observer.excerpt(this.#seat, filter, limit, valueLength);
  }

  dismissDiscarded(): void {
    // A simulated node is never discarded.
  }

  lesson(act: LessonAct): void {
    if (act.do === 'begin') this.report(this.#begin(act.name));
    else {
      if (this.#isInLesson) this.report(this.player.catchUp());
      this.#lessons.act(act);
      this.player.setPaused(false);
    }
  }

  steer(steer: Steer): void {
    this.report(this.perform(steer));
  }

  /** Resolves once the command has taken effect. */
  async perform(steer: Steer): Promise<unknown> {
    const { player } = this;
    this.#view = null;
    if (steer.do !== 'pause' && steer.do !== 'speed') this.playback.live();
    if (steer.do === 'start' || steer.do === 'open') {
      this.#forgetLesson();
      this.#seat = 'A';
    }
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
      case 'open':
        return player.open(steer.link);
    }
  }

  /** Shows a notice if `work` rejects. */
  report(work: Promise<unknown>): void {
    work.catch((error: unknown) => {
      this.player.notice = { level: 'error', text: messageOf(error) };
      this.#view = null;
    });
  }

  /** Pauses when the challenge is solved, because only a paused run has a link to share. */
  #pauseIfSolved(): void {
    const isSolved = this.#grader?.grade().isSolved === true;
    if (isSolved && !this.#wasSolved) this.player.setPaused(true);
    this.#wasSolved = isSolved;
  }

  /** Starts a lesson in a new cluster of three nodes, after fast-forwarding through its first election. */
  async #begin(name: string): Promise<void> {
    const { player } = this;
    const started = this.perform({ do: 'start', setup: FIRST_SETUP });
    const lessons = this.#lessons;
    await started;
    if (lessons !== this.#lessons) return;
    this.#isInLesson = true;
    await player.skipUntil(() => disorderIn(sceneOf(this.view, this.now())) === null);
    if (lessons !== this.#lessons) return;
    player.speed = 1;
    lessons.act({ do: 'begin', name });
  }

  /** Detaches the current lesson before another run starts, so that its cleanup cannot affect the new run. */
  #forgetLesson(): void {
    const former = this.#lessons;
    this.#lessons = this.#createLessons();
    this.#isInLesson = false;
    this.#lessonEndedAt = Infinity;
    this.#watchers.clear();
    former.act({ do: 'leave' });
  }

  #apiAt(name: string): Tabraft {
    const { player } = this;
    const config = { ...this.#config, ...(player.kit && { algorithm: player.kit.path }) };
    return createSimulatedApi({ config, player, observer: () => this.#observer }, name);
  }

  #createLessons(): LessonPlayer {
    const { player } = this;
    /** The call never settles if the lesson has been detached. */
    const inLesson = <T>(call: () => Promise<T>): Promise<T> =>
      this.#lessons === lessons ? call() : new Promise(() => undefined);
    const view = (): PageView => (player.timeline.isInPast ? this.#latestView : null) ?? this.view;
    const port: ClusterPort = {
      status: () => this.api.status(),
      call: (member, method, args) => inLesson(() => invoke(this.#apiAt(member), method, args)),
      setRules: (rules) =>
        inLesson(async () => {
          await player.act(['set-rules', [...rules]]);
        }),
      clearRules: (ids) =>
        inLesson(async () => {
          if (ids.length > 0) await player.act(['clear-rules', [...ids]]);
        }),
      links: () => this.api.faults.links(),
      act: (action, member) => inLesson(() => this.api.node[action as keyof Tabraft['node']](member)),
    };
    const lessons: LessonPlayer = new LessonPlayer({
      stage: {
        port,
        clock: { now: () => player.endMs, after: (...timer) => player.after(...timer) },
        view,
        subscribe: (listener) => {
          this.#watchers.add(listener);
          return () => this.#watchers.delete(listener);
        },
        transferLeadership: (name) => inLesson(() => this.api.raft.transferLeadership(name)),
        limits: this.#config.limits,
        replaceVoterMs: null,
        waitsForever: true,
      },
      view,
      testers: () => [],
      onChange: () => (this.#view = null),
      onRunning: () => {
        if (this.#lessons !== lessons) return;
        this.#isInLesson = lessons.running !== null;
        if (!this.#isInLesson) this.#lessonEndedAt = this.now();
        this.#view = null;
      },
    });
    return lessons;
  }

  #buildView(): PageView {
    const observer = this.#observer;
    const { rules, nodes, live } = observer.picture();
    const status = observer.status(this.#seat);
    const state = stateOf(nodes, this.#seat);
    const isUp = state === 'running' || state === 'paused';
    const isBuiltIn = observer instanceof WorldView;
    const { algorithmFile } = this;
    return {
      ...OF_REAL_TABS,
      phase: !isUp ? 'crashed' : isBuiltIn && status.leader === null ? 'no-quorum' : 'ready',
      paused: state === 'paused',
      status,
      rules,
      nodes,
      live:
        this.now() < this.#lessonEndedAt
          ? live
          : { ...live, calls: afterLesson(live.calls ?? [], this.#lessonEndedAt) },
      links: observer.links(),
      notices: observer.notices,
      targetVoters: status.members.length,
      lesson: this.#lessons.view,
      simulated: this.#simulatedView(text.seat(this.#seat, isUp, isBuiltIn ? status.leader : undefined)),
      ...(algorithmFile !== undefined && { algorithmFile }),
    };
  }

  #simulatedView(seatText: string): SimulatedView {
    const { timeline, run, ms, speed, isPaused, isSeeking } = this.player;
    const { script } = timeline;
    const observer = this.#observer;
    const off = whatIsOff(timeline.setup);
    const members = run instanceof SteeredRun ? run.world.members() : [];
    return {
      setup: timeline.setup,
      ...('story' in observer && { module: observer.story() }),
      ms,
      endMs: timeline.end[1],
      date: this.now(),
      speed,
      isPaused,
      isSeeking,
      isOver: run.isOver,
      isInLesson: this.#isInLesson,
      grade: this.#grader?.grade() ?? null,
      hash: script.hash,
      link: isPaused && !isSeeking ? this.address + linkOf(script) : null,
      seat: this.#seat,
      seatText,
      messages: observer.messages(),
      slowDisks: members.flatMap(({ id, disk }) => (disk.slowMs > 0 ? nameOf(id) : [])),
      notice: this.#notice() ?? (off === null ? null : { level: 'info', text: off }),
    };
  }

  /** The notice to display. Once an invariant is violated, that violation is shown for the rest of the run. */
  #notice(): SimulatedView['notice'] {
    const { run, isSeeking, notice } = this.player;
    if (isSeeking) return notice;
    if (!(run instanceof SteeredRun)) return notice ?? noticeOf(run);
    const { violation, violatedAt, isOver, isAtViolation } = run;
    if (violation === null || violatedAt === null)
      return isOver ? { level: 'info', text: text.atLimit } : notice;
    const what = [violation.invariant, withNames(violation.detail)] as const;
    const sentences = isAtViolation
      ? [text.violated(...what), notice?.text ?? (isOver ? null : text.runOn)]
      : [text.violatedAt(violatedAt[1], ...what), isOver ? text.atLimit : (notice?.text ?? null)];
    return { level: 'error', text: sentences.filter((sentence) => sentence !== null).join(' ') };
  }
}

/** Says what to expect of a module's run. The stage shows the violation itself. */
function noticeOf({ violation, isOver, hasPassed, foundAtMs }: ModuleRun): SimulatedView['notice'] {
  if (isOver) return { level: 'info', text: violation === null ? text.atLimit : text.endsAtViolation };
  if (hasPassed) return { level: 'info', text: text.hasPassed };
  return foundAtMs === null ? null : { level: 'info', text: text.foundAt(foundAtMs) };
}

/**
 * Uses the default configuration, because a link must replay identically on every server. Keys and values must be
 * short, because they are stored in the link.
 */
function configOf(): PageConfig {
  const parsed = parseConfig({});
  const page = parsed.ok ? applyUrlOverrides(parsed.config, new URLSearchParams()) : parsed;
  if (!page.ok) throw new Error(page.problems.join('; '));
  const limits = { keyBytes: MAX_TEXT_BYTES, valueBytes: MAX_TEXT_BYTES, appendBytes: APPEND_BYTES };
  return { ...page.config, limits: { ...page.config.limits, ...limits } };
}

/** The state of a run that survives a reload. Scripts are stored as links, so a later release validates them too. */
export interface KeptRun {
  readonly present: string;
  /** The script up to the furthest position reached, which is past `present` after a rewind. It has no state hash. */
  readonly whole: string;
  readonly speed: number;
  readonly seat: string;
  readonly isPaused: boolean;
}

export function keep({ player, view }: SimulatedController): KeptRun {
  const { timeline, speed, isPaused } = player;
  const { script, setup, steps, end } = timeline;
  return {
    present: linkOf(script),
    whole: linkOf({ setup, steps, at: end, hash: '' }),
    speed,
    seat: view.simulated?.seat ?? 'A',
    isPaused,
  };
}

export async function restore(controller: SimulatedController, kept: KeptRun): Promise<void> {
  const { player } = controller;
  const whole = scriptIn(kept.whole);
  if (await player.open(kept.present, typeof whole === 'string' ? null : whole)) {
    player.speed = kept.speed;
    await controller.perform({ do: 'seat', name: kept.seat });
    player.setPaused(kept.isPaused || player.notice !== null);
  } else if (!player.isStandIn) {
    player.notice = { level: 'info', text: text.notKept };
    player.setPaused(true);
  }
}
