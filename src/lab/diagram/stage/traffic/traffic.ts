import { html, nothing, render, type ReactiveController } from 'lit';
import { userTypeOf } from '../../../../instruments/trace/events/describe.ts';
import { repeat } from '../../../common/look/repeat.ts';
import { VisibilityObserver } from '../../../common/visibility.ts';
import { isCalm } from '../../../common/look/reduced-motion.ts';
import { FLIGHT_MS, algorithmOf, flightKind, isSameMessage, type Flight } from '../../../playback/flights.ts';
import type { Area } from '../../layout/free-spot.ts';
import { positionOf, edgeOf } from '../../layout/places.ts';
import type { StageHost } from '../choice.ts';
import type { StageScene } from '../scene.ts';
import type { SlowMotion } from './slow-motion.ts';
import { apart, isTelling, keyOf, tokenOf, tokensOfWrite, pillLabel, type Token } from './tokens.ts';
import { hasLeader } from '../../../../harness/cluster/algorithms.ts';
import type { TraceEvent } from '../../../../instruments/trace/events/event.ts';

/** Creates an overlay for animations that covers the ring and is hidden from screen readers. */
function createLayer(className: string): HTMLElement {
  return Object.assign(document.createElement('div'), { className, ariaHidden: 'true' });
}

/** How often cards and rows are updated during playback or slow motion, in milliseconds. */
const RENEW_MS = 60;

/**
 * Animates messages along the links. Requests frames only while a message is in flight and the stage is visible.
 *
 * Messages are small elements instead of a canvas, which limits repaints.
 */
export class Traffic implements ReactiveController {
  /** Small shapes pass beneath the cards, and labels above them. */
  readonly layers = { beneath: createLayer('layer'), above: createLayer('layer raised') };
  /** The stage's most recently rendered state. */
  scene: StageScene | null = null;
  /** The areas of the cards and the links' tags. */
  taken: readonly Area[] = [];
  #frame: number | null = null;
  #renewedAt = 0;
  /** The keys of the messages drawn in the last frame. */
  #drawn = new Set<string>();
  readonly #visibility: VisibilityObserver;

  constructor(
    private readonly host: StageHost,
    private readonly slowMotion: SlowMotion,
  ) {
    this.#visibility = new VisibilityObserver(host, () => this.#requestFrame());
    host.addController(this);
  }

  hostUpdated(): void {
    if (this.#drawn.size > 0 || this.#isMoving() || this.#visible().length > 0) this.#requestFrame();
  }

  hostDisconnected(): void {
    if (this.#frame !== null) cancelAnimationFrame(this.#frame);
    this.#frame = null;
  }

  /** The messages of the shown algorithm that are in flight at the shown moment. */
  inFlight(isWanted: (flight: Flight) => boolean = () => true): readonly Flight[] {
    const { scene, host } = this;
    if (scene === null || scene.isHeld) return [];
    const counts = (flight: Flight): boolean => algorithmOf(flight) === scene.algorithm && isWanted(flight);
    return host.playback?.inFlight(scene.picture.live.events, counts).flights ?? host.flights.filter(counts);
  }

  /** If the user prefers reduced motion, messages are drawn only while the view is paused. */
  #visible(): readonly Flight[] {
    const { host, scene } = this;
    if (isCalm() && host.playback?.isStill === false) return [];
    // Omit the messages of the slow-motion write, which draws them itself.
    const isRepeated = (flight: Flight): boolean => this.slowMotion.isFollowing && isOfWrite(flight);
    const flights = this.inFlight((flight) => this.#isWanted(flight) && !isRepeated(flight));
    return host.showsDetails || scene?.choice.chosen?.kind === 'message'
      ? flights
      : this.#onePerLink(flights);
  }

  #isWanted(message: Pick<Flight, 'type' | 'facts'>): boolean {
    const { scene } = this;
    if (scene?.host.showsDetails === true || scene?.choice.chosen?.kind === 'message') return true;
    // Under load, the pulse replaces individual write messages.
    if (this.slowMotion.isUnderLoad && isOfWrite(message)) return false;
    return isTelling(message) || (scene?.shows.heartbeats === true && message.type === 'heartbeat');
  }

  /** Keeps one message per link and kind: the one already drawn, until it arrives, and then the latest one sent. */
  #onePerLink(flights: readonly Flight[]): Flight[] {
    const rankOf = (flight: Flight): number => (this.#drawn.has(keyOf(flight)) ? -1 : flight.progress);
    const chosen = new Map<string, Flight>();
    for (const flight of flights) {
      const link = `${flight.from} ${flight.to} ${userTypeOf(flight.type, flight.facts) ?? flightKind(flight.type)}`;
      const rival = chosen.get(link);
      if (rival === undefined || rankOf(flight) < rankOf(rival)) chosen.set(link, flight);
    }
    return [...chosen.values()];
  }

  /** Whether the next frame may differ from this one, even without a new report. */
  #isMoving(): boolean {
    const { playback, view } = this.host;
    if (playback === null || playback.isStill || isCalm()) return false;
    if (playback.mode === 'playing' || playback.present !== null || this.slowMotion.isLagging) return true;
    const events = view?.live.events ?? [];
    const since = playback.at - FLIGHT_MS;
    for (let at = events.length - 1; at >= 0; at -= 1) {
      const event = events[at];
      if (event === undefined || event.time < since) break;
      if (event.kind !== 'send' && event.kind !== 'receive') continue;
      const isDrawn = event.message !== 'ping' && event.message !== 'pong';
      if (isDrawn && this.#isWanted({ type: event.message, facts: event.facts })) return true;
    }
    return false;
  }

  #requestFrame(): void {
    if (!this.#visibility.value) return;
    this.#frame ??= requestAnimationFrame((now) => {
      this.#frame = null;
      this.#draw();
      const changesRows = this.host.playback?.mode === 'playing' || this.slowMotion.isLagging;
      if (changesRows && !isCalm() && now - this.#renewedAt > RENEW_MS) {
        this.#renewedAt = now;
        this.host.requestUpdate();
      }
      if (this.#isMoving()) this.#requestFrame();
    });
  }

  #draw(): void {
    const { scene, slowMotion } = this;
    if (scene === null) return;
    const tokens = [
      ...(slowMotion.followed === null ? [] : tokensOfWrite(scene, slowMotion.followed, slowMotion.now())),
      ...this.#visible().flatMap((flight) => tokenOf(scene, flight)),
    ];
    // Keep one token per key, because both copies of a duplicated message have the same key.
    const distinct = new Map(tokens.map((token) => [token.key, token]));
    this.#drawn = new Set(distinct.keys());
    const placed = apart([...distinct.values()], this.taken, this.host.room);
    const { beneath, above } = this.layers;
    const layerOf = (token: Token): HTMLElement =>
      token.label === '' && !isChosen(scene, token) ? beneath : above;
    for (const layer of [beneath, above]) {
      const own = placed.filter((token) => layerOf(token) === layer);
      render(
        repeat(
          own,
          ({ key }) => key,
          (token) => elementOf(scene, token),
        ),
        layer,
      );
    }
  }
}

function isOfWrite({ type }: Pick<Flight, 'type'>): boolean {
  return ['append', 'other'].includes(flightKind(type));
}

function isChosen({ choice: { chosen } }: StageScene, { flight }: Token): boolean {
  const message = chosen?.kind === 'message' ? chosen.message : null;
  return flight !== null && message !== null && isSameMessage(flight, message);
}

/** Pressing a message opens its panel. Keyboard users use the *Messages* button instead. */
function elementOf(scene: StageScene, token: Token): unknown {
  const { choice, host } = scene;
  const { flight, look, label, term } = token;
  const choose = flight === null || host.isFixed ? null : (): void => choice.chooseMessage(flight);
  return html`<span
    class="token ${look} ${label === '' ? 'shape' : 'pill'} ${isChosen(scene, token) ? 'chosen' : ''} ${choose === null ? '' : 'choosable'}"
    style="${positionOf(token)}; --term: ${term}"
    @pointerdown=${choose ?? nothing}
    >${label === '' ? nothing : html`<bdi>${look.includes('write') ? pillLabel(label, host.room) : label}</bdi>`}</span
  >`;
}

/**
 * The interval between pulses. A leader sends ten heartbeats a second, but drawing a pulse takes as much CPU time as
 * the rest of an idle tab needs in two seconds.
 */
const PERIOD_MS = { idle: 10_000, underLoad: 3000 };
const PULSE_MS = 700;
/** How far back to search for heartbeats. */
const RECENT = { events: 200, ms: 1000 };

type Heartbeat = TraceEvent & { kind: 'receive' };

/** Periodically animates a glow along each link that has just delivered a heartbeat. */
export class Pulse implements ReactiveController {
  readonly layer = createLayer('layer');
  /** The stage's most recently rendered state. */
  scene: StageScene | null = null;
  #pulsedAt = -Infinity;
  /** The time of the newest heartbeat that a pulse has shown. */
  #shownUntil = -Infinity;
  /** The members' positions when the current glows started. */
  #places = '';

  constructor(
    host: StageHost,
    private readonly slowMotion: SlowMotion,
  ) {
    host.addController(this);
  }

  hostUpdated(): void {
    const { scene } = this;
    if (scene === null) return;
    const places = scene.figures.map(({ place }) => `${place.x} ${place.y}`).join();
    // Remove the running glows if the members have moved, because they would no longer line up with their links.
    if (places !== this.#places) this.layer.replaceChildren();
    this.#places = places;
    const { isUnderLoad } = this.slowMotion;
    if (performance.now() < this.#pulsedAt + PERIOD_MS[isUnderLoad ? 'underLoad' : 'idle']) return;
    const isOff = scene.shows.heartbeats || scene.isPast || !hasLeader(scene.algorithm);
    if (isOff || isCalm() || document.hidden) return;
    const heartbeats = recentHeartbeats(scene, isUnderLoad);
    const newest = heartbeats.at(-1);
    // The stage also renders while the cluster is paused, so skip heartbeats that were already shown.
    if (newest === undefined || newest.time === this.#shownUntil) return;
    this.#shownUntil = newest.time;
    this.#pulsedAt = performance.now();
    const routes = new Map(heartbeats.map((one) => [`${one.from} ${one.node}`, one]));
    for (const heartbeat of routes.values()) this.#glow(scene, heartbeat);
  }

  #glow({ figures, links }: StageScene, heartbeat: Heartbeat): void {
    const from = figures.find(({ id }) => id === heartbeat.from);
    const to = figures.find(({ id }) => id === heartbeat.node);
    if (from === undefined || to === undefined || to.place.card === 'dot') return;
    const link = links.find(({ ends }) => ends.includes(from.name) && ends.includes(to.name));
    if (link === undefined || link.state === 'absent' || link.state === 'cut') return;
    const start = edgeOf(from.place, to.place);
    const end = edgeOf(to.place, from.place);
    const glow = document.createElement('i');
    glow.className = 'pulse';
    glow.style.rotate = `${Math.atan2(end.y - start.y, end.x - start.x)}rad`;
    this.layer.append(glow);
    const translate = [start, end].map(({ x, y }) => `calc(${x}em - 50%) calc(${y}em - 50%)`);
    const animation = glow.animate({ translate, opacity: [0, 1, 1, 0] }, PULSE_MS);
    animation.onfinish = () => glow.remove();
  }
}

/** Returns the recently received heartbeats. Under load, append requests count as heartbeats too. */
function recentHeartbeats({ picture: { live } }: StageScene, isUnderLoad: boolean): Heartbeat[] {
  const types = isUnderLoad ? ['heartbeat', 'appendRequest'] : ['heartbeat'];
  const reportedAt = Math.max(...live.nodes.map(({ at }) => at));
  return live.events
    .slice(-RECENT.events)
    .filter((event) => event.kind === 'receive')
    .filter(({ message, time }) => types.includes(message) && time > reportedAt - RECENT.ms);
}
