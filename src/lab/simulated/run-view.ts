import type { TraceEvent } from '../../instruments/trace/events/event.ts';
import { messageFacts } from '../../instruments/trace/events/facts.ts';
import { faultCounters, wasBlocked } from '../../shared/config/fault-rule.ts';
import { dateOf } from '../../sim/common/traces.ts';
import type { SimFlight } from '../../sim/nodes/network.ts';
import type { TracedRun } from '../../sim/steered/traced-run.ts';
import { nameOf } from '../../sim/world/world.ts';
import type { FaultRule, LinkCounters, MemberStatus, Status } from '../model/api.ts';
import { FaultNotices } from '../notices/fault-notices.ts';
import type { MessageView } from '../model/simulation.ts';
import type { Notice, Picture } from '../model/view.ts';
import type { StatesExcerpt } from '../node/contract.ts';
import { factsAt, flightsOf, type Flight, type Transit } from '../playback/flights.ts';
import { momentOf, Moments } from '../playback/moments.ts';

export const SHOWN_CALLS = 12;
const MAX_EVENTS = 12_000;
const MAX_NOTICES = 200;
const MOMENT_MS = 250;
/** How long moments are retained, since they dominate a busy run's memory. Rewinding recreates older ones. */
const KEPT_MS = 5 * 60_000;
/** A dropped or held message is drawn this long. */
const STOPPED_MS = 120;
const EPOCH_MS = dateOf({ now: () => 0 });

export type RunPicture = Picture & { readonly status: { readonly members: MemberStatus[] } };
export type ExcerptQuery = readonly [filter: string, limit: number, valueLength: number];

/** The part of a simulated run's view that does not depend on its algorithm: events, moments and messages. */
export abstract class RunView<Run extends TracedRun = TracedRun> {
  readonly moments = new Moments(KEPT_MS / MOMENT_MS);
  notices: Notice[] = [];
  /** Each run needs its own id, because runs have different data at the same index. */
  protected readonly clusterId = `simulated ${Math.random()}`;
  readonly #faults = new FaultNotices();
  #events: readonly TraceEvent[] = [];
  #newEvents: TraceEvent[] = [];
  #momentAt = -Infinity;
  #states = '';
  #stopped: Transit[] = [];

  constructor(protected readonly run: Run) {}

  abstract picture(): RunPicture;
  /** The status as the node with this name would report it. */
  abstract status(name: string): Status;
  abstract rules(): FaultRule[];
  abstract excerpt(name: string, ...query: ExcerptQuery): Promise<StatesExcerpt>;
  protected abstract members(): MemberStatus[];
  /** The picture without its events, calls and verdicts. */
  protected abstract state(): RunPicture;
  /** Changes whenever the next moment cannot wait. */
  protected abstract states(): string;
  protected abstract flying(): Iterable<SimFlight>;
  protected onEvent?(event: TraceEvent): void;

  /** Processes the events since the last call. */
  catchUp(): void {
    const { run } = this;
    if (run.isMuted()) return;
    this.#stopped = this.#stopped.filter(({ endsAt }) => endsAt > run.now());
    for (const event of run.takeEvents()) {
      this.#newEvents.push(event);
      this.onEvent?.(event);
      if (event.kind !== 'proxy' || !wasBlocked(event.act)) continue;
      const { node: from, to, message: type, sent, act: end, time } = event;
      const facts = factsAt(this.#newEvents, this.#newEvents.length - 1);
      this.#stopped.push({ from, to, type, sent, end, facts, leftAt: time, endsAt: time + STOPPED_MS });
    }
    if (this.#newEvents.length > MAX_EVENTS) this.#allEvents();
    // A crash records no event, so it needs a moment of its own.
    const states = this.states();
    if (run.now() < this.#momentAt + MOMENT_MS && states === this.#states) return;
    this.#states = states;
    this.#momentAt = run.now();
    this.moments.add(momentOf(this.#noticed(), run.now()));
  }

  /** The state and the events. It checks for new faults too, because the user can inject them while the run is paused. */
  protected present(): RunPicture {
    const state = this.#noticed();
    return { ...state, live: { ...state.live, events: this.#allEvents() } };
  }

  links(): LinkCounters[] {
    const members = this.members();
    const none = { sent: 0, delivered: 0, ...faultCounters(), lost: 0 };
    return members.flatMap((from) =>
      members
        .filter((to) => to !== from)
        .map((to) => ({
          ...none,
          ...this.run.counts.get(`${from.id} ${to.id}`),
          from: from.name,
          to: to.name,
        })),
    );
  }

  /** The messages in flight, in order of arrival. */
  messages(): MessageView[] {
    return [...this.flying()]
      .map(({ id, message: { from, to, type }, stamp, arrivesAt }) => ({
        id,
        sent: stamp?.seq ?? null,
        from: nameOf(from),
        to: nameOf(to),
        type,
        arrivesInMs: Math.round(arrivesAt - this.run.position[1]),
      }))
      .sort((one, other) => one.arrivesInMs - other.arrivesInMs);
  }

  /** The messages in flight, and those that a fault rule has just dropped or held. */
  transits(): Transit[] {
    const flying = [...this.flying()].map(({ message, stamp, leftAt, arrivesAt }): Transit => ({
      from: message.from,
      to: message.to,
      type: message.type,
      facts: messageFacts(message),
      sent: stamp?.seq ?? null,
      end: 'arrives',
      leftAt: EPOCH_MS + leftAt,
      endsAt: EPOCH_MS + arrivesAt,
    }));
    return [...flying, ...this.#stopped];
  }

  flights(): Flight[] {
    return flightsOf(this.transits(), this.run.now());
  }

  /** Returns the state, after adding a notice for each fault that has begun or ended. */
  #noticed(): RunPicture {
    const state = this.state();
    for (const notice of this.#faults.take(state)) {
      const added = { ...notice, id: (this.notices.at(-1)?.id ?? 0) + 1, time: this.run.now() };
      this.notices = [...this.notices.slice(1 - MAX_NOTICES), added];
    }
    return state;
  }

  #allEvents(): readonly TraceEvent[] {
    if (this.#newEvents.length > 0) this.#events = [...this.#events, ...this.#newEvents].slice(-MAX_EVENTS);
    this.#newEvents = [];
    return this.#events;
  }
}
