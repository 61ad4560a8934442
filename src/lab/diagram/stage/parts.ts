import { html, nothing } from 'lit';
import { hasLog } from '../../../harness/cluster/algorithms.ts';
import { clusterAt } from '../../playback/cluster-at.ts';
import { isCalm } from '../../common/look/reduced-motion.ts';
import { timeOf, type Picture } from '../../model/view.ts';
import { withoutAbsentLearners } from '../layout/places.ts';
import { algorithmSwitch, client, request, clientStyles } from './client.ts';
import { selfTagOf } from './card.ts';
import { below, belowStyles } from './below.ts';
import { factsOf, cardFactsStyles } from './rows/card-facts.ts';
import { moduleStateStyles } from './rows/module-state.ts';
import { Choice, type StageHost } from './choice.ts';
import { handles, handleStyles } from './menus/handles.ts';
import { atMember, menuStyles } from './menus/menu.ts';
import { Pulse, Traffic } from './traffic/traffic.ts';
import { rows, rowStyles } from './rows/rows.ts';
import { sceneOf, type StageScene } from './scene.ts';
import { SlowMotion } from './traffic/slow-motion.ts';
import { top, topStyles } from './top.ts';
import { markStyles, tintStyles } from './mark-styles.ts';
import { boxStyles } from './rows/logs.ts';
import { tokenStyles } from './traffic/tokens.ts';

/** How long a violation counts as new. This exceeds the length of a write in slow motion. */
const NEW_VIOLATION_MS = 6000;

/** The parts' styles, which the stage appends to its own in this order. They stay within the space it has reserved. */
export const styles = [
  topStyles,
  clientStyles,
  cardFactsStyles,
  moduleStateStyles,
  handleStyles,
  menuStyles,
  tintStyles,
  tokenStyles,
  rowStyles,
  boxStyles,
  markStyles,
  belowStyles,
];

/** Everything on the stage that the first paint does not need. */
export class Parts {
  readonly choice: Choice;
  readonly #slowMotion = new SlowMotion();
  readonly #traffic: Traffic;
  readonly #pulse: Pulse;

  constructor(private readonly host: StageHost) {
    this.#traffic = new Traffic(host, this.#slowMotion);
    this.#pulse = new Pulse(host, this.#slowMotion);
    this.choice = new Choice(host, () => this.#traffic.inFlight());
  }

  /**
   * Builds the scene for the time being shown: the present, the time of a lesson sentence, or the playback position.
   */
  look(view: Picture): StageScene {
    const { host, choice } = this;
    const { playback, moments } = host;
    const isLive = playback === null || playback.mode === 'live';
    const held = isLive ? choice.heldPicture() : null;
    const cluster = clusterAt(held ?? view, moments, playback);
    const { picture, calls } = cluster;
    const moment = withoutAbsentLearners(cluster.moment);
    // Slow motion is only for real tabs: a simulation is already slow, and a lesson replays its own steps.
    // It would also show a new violation before the write that caused it.
    const isJustViolated = timeOf(view) < (view.live.marks?.at ?? -Infinity) + NEW_VIOLATION_MS;
    const showsLog = hasLog(host.algorithm ?? 'raft');
    const isTooFast =
      showsLog &&
      playback?.present === null &&
      isLive &&
      host.sentence === '' &&
      !isCalm() &&
      !isJustViolated;
    if (!isTooFast) this.#slowMotion.stop();
    const shown = isTooFast ? this.#slowMotion.show({ moment, calls }, view.live) : { moment, calls };
    choice.follow(moment);
    const isHeld = held !== null;
    const isSlowed = this.#slowMotion.isLagging;
    const scene = sceneOf({ host, choice, picture, ...shown, isHeld, isPast: isHeld || !isLive, isSlowed });
    this.#traffic.scene = scene;
    this.#pulse.scene = scene;
    return scene;
  }

  readonly top = top;
  readonly atMember = atMember;
  readonly rows = rows;
  readonly below = below;
  readonly client = client;
  readonly algorithmSwitch = algorithmSwitch;
  readonly factsOf = factsOf;

  onLinks(scene: StageScene): unknown {
    // Skip the request animation in slow motion, which already shows the request as its first step.
    const sent = this.#slowMotion.isOn ? nothing : request(scene);
    const { beneath, above } = this.#traffic.layers;
    const { drawn, taken } = handles(scene);
    const own = scene.figures.filter(({ id }) => id === this.host.self);
    this.#traffic.taken = [...taken, ...own.map(({ place }) => selfTagOf(place))];
    return html`${this.#pulse.layer}${drawn}${beneath}${above}${sent}`;
  }
}
