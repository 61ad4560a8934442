import type { Clock } from '../../../../shared/base/clock.ts';

/** The bounds of the time that a member has to answer a ping. Beyond the maximum, its stream times out anyway. */
const PATIENCE_MS = { min: 500, max: 6000 };
/** The extra patience that a slow response has earned halves in this time. */
const HALF_LIFE_MS = 60_000;
/** Keeps the pings that follow calls below the member's rate limit. */
const PING_INTERVAL_MS = 500;

interface MonitorDeps {
  readonly clock: Clock;
  /** Sends a ping. The owner must report it through `onPing`, like any other. */
  ping(): void;
  /** Called when `isOverdue` changes. */
  onChange(): void;
}

type Stage =
  | { readonly name: 'heard' }
  | { readonly name: 'called' | 'pinged'; readonly cancelTimer: () => void }
  | { readonly name: 'overdue' };

/**
 * Suspects a guest's member long before its stream times out. A slow call alone proves nothing, because it may wait
 * for the whole room, so only an unanswered ping counts. The member gets up to twice its slowest recent response
 * time, so that the guests of an overloaded member do not all keep dialling the others.
 */
export class ResponseMonitor {
  #stage: Stage = { name: 'heard' };
  #pingedAt = -Infinity;
  /** The patience at the time when it was last raised. */
  #peak: { readonly ms: number; readonly at: number };

  constructor(
    private readonly deps: MonitorDeps,
    firstPatienceMs: number,
  ) {
    this.#peak = { ms: Math.min(firstPatienceMs, PATIENCE_MS.max), at: deps.clock.now() };
  }

  get isOverdue(): boolean {
    return this.#stage.name === 'overdue';
  }

  get #patienceMs(): number {
    const ageMs = this.deps.clock.now() - this.#peak.at;
    return Math.max(PATIENCE_MS.min, Math.round(this.#peak.ms / 2 ** (ageMs / HALF_LIFE_MS)));
  }

  /** Call this after a request that a user waits for. A ping follows, unless the member sends something first. */
  onCall(): void {
    if (this.#stage.name !== 'heard') return;
    const { clock } = this.deps;
    const delayMs = Math.max(this.#patienceMs / 2, this.#pingedAt + PING_INTERVAL_MS - clock.now());
    this.#enter({ name: 'called', cancelTimer: clock.after(Math.ceil(delayMs), () => this.deps.ping()) });
  }

  onPing(): void {
    if (this.#awaitsPong) return;
    const { clock } = this.deps;
    this.#pingedAt = clock.now();
    const cancelTimer = clock.after(this.#patienceMs, () => this.#enter({ name: 'overdue' }));
    this.#enter({ name: 'pinged', cancelTimer });
  }

  /** Call this when anything arrives from the member. */
  onHeard(): void {
    if (this.#stage.name === 'heard') return;
    const at = this.deps.clock.now();
    // The patience at most doubles, because one long gap may have been the guest's own outage.
    const ms = Math.min(2 * (at - this.#pingedAt), 2 * this.#patienceMs, PATIENCE_MS.max);
    if (this.#awaitsPong && ms > this.#patienceMs) this.#peak = { ms, at };
    this.#enter({ name: 'heard' });
  }

  stopTimer(): void {
    if ('cancelTimer' in this.#stage) this.#stage.cancelTimer();
  }

  get #awaitsPong(): boolean {
    return this.#stage.name === 'pinged' || this.isOverdue;
  }

  #enter(stage: Stage): void {
    const wasOverdue = this.isOverdue;
    this.stopTimer();
    this.#stage = stage;
    if (this.isOverdue !== wasOverdue) this.deps.onChange();
  }
}
