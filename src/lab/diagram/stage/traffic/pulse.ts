import type { ReactiveController } from 'lit';
import { hasLeader } from '../../../model/algorithms.ts';
import type { TraceEvent } from '../../../../instruments/trace/events/event.ts';
import { isCalm } from '../../../common/look/reduced-motion.ts';
import { edgeOf } from '../../layout/places.ts';
import type { StageHost } from '../common/host.ts';
import { createLayer } from './layer.ts';
import type { StageScene } from '../common/scene.ts';
import type { SlowMotion } from './slow-motion.ts';

/**
 * The interval between pulses. A leader sends ten heartbeats a second, but animating each one would keep an idle page
 * drawing constantly.
 */
const PERIOD_MS = 3000;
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
    if (performance.now() < this.#pulsedAt + PERIOD_MS) return;
    const isOff = scene.shows.heartbeats || scene.isPast || !hasLeader(scene.algorithm);
    if (isOff || isCalm() || document.hidden) return;
    const heartbeats = recentHeartbeats(scene, this.slowMotion.isUnderLoad);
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
