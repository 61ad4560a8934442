import { html, nothing, render, type ReactiveController } from 'lit';
import { userTypeOf } from '../../../../instruments/trace/events/describe.ts';
import { repeat } from '../../../common/look/repeat.ts';
import { VisibilityObserver } from '../../../common/visibility-observer.ts';
import { isCalm } from '../../../common/look/reduced-motion.ts';
import { FLIGHT_MS, algorithmOf, flightKind, isSameMessage, type Flight } from '../../../playback/flights.ts';
import { positionOf } from '../../layout/places.ts';
import type { StageHost } from '../common/host.ts';
import { createLayer } from './layer.ts';
import type { StageScene } from '../common/scene.ts';
import type { SlowMotion } from './slow-motion.ts';
import { isTelling, keyOf, stacked, tokenOf, tokensOfWrite, type Token, pillLabel } from './tokens.ts';

/** How often cards and rows are updated during playback or slow motion, in milliseconds. */
const RENEW_MS = 60;

/** Animates messages along the links. Requests frames only while a message is in flight and the stage is visible. */
export class Traffic implements ReactiveController {
  /** Small shapes pass beneath the cards, and labels above them. */
  readonly layers = { beneath: createLayer('layer'), above: createLayer('layer raised') };
  /** The stage's most recently rendered state. */
  scene: StageScene | null = null;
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
      ...stacked(this.#visible().flatMap((flight) => tokenOf(scene, flight))),
      ...(slowMotion.followed === null ? [] : tokensOfWrite(scene, slowMotion.followed, slowMotion.now())),
    ];
    // Keep one token per key, because both copies of a duplicated message have the same key.
    const distinct = new Map(tokens.map((token) => [token.key, token]));
    this.#drawn = new Set(distinct.keys());
    const { beneath, above } = this.layers;
    const layerOf = (token: Token): HTMLElement =>
      token.label === '' && !isChosen(scene, token) ? beneath : above;
    for (const layer of [beneath, above]) {
      const own = [...distinct.values()].filter((token) => layerOf(token) === layer);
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
