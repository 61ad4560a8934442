import type { ReactiveController, LitElement } from 'lit';
import type { Algorithm } from '../../model/api.ts';
import { ActionEvent, type Action } from '../../common/action.ts';
import type { Moment, Moments } from '../../playback/moments.ts';
import type { Picture, StageDetails } from '../../model/view.ts';
import type { Flight } from '../../playback/flights.ts';
import { isCrowd, type Size } from '../layout/places.ts';
import type { Playback } from '../../playback/playback.ts';

/** The interface that the stage exposes to its parts. See `Stage` for a description of each property. */
export interface StageHost extends LitElement {
  readonly view: Picture | null;
  readonly isFixed: boolean;
  readonly showsDetails: boolean;
  readonly algorithm: Algorithm | null;
  readonly self: string | null;
  readonly seats: number;
  readonly playback: Playback | null;
  readonly moments: Moments | null;
  readonly flights: readonly Flight[];
  readonly headline: string | null;
  readonly sentence: string;
  readonly shows: StageDetails | undefined;
  readonly saidIn: Picture | null;
  readonly room: Size;
}

/**
 * The largest number of members for which every link gets a handle (its menu button). The limit is lower in the `crowd`
 * layout, where non-voters surround the voters and leave them less space.
 */
const ALL_HANDLES = { ring: 5, crowd: 4 };

/** The object whose menu or panel is open. `message` is null if none was in flight when the panel opened. */
export type Chosen =
  | { readonly kind: 'member'; readonly name: string }
  | { readonly kind: 'link'; readonly ends: readonly [string, string] }
  | { readonly kind: 'message'; readonly message: Flight | null };

/** The `data-name` of the button that opens the menu or panel. ' messages' cannot collide with a member's name. */
export function openerOf(chosen: Chosen): string {
  if (chosen.kind === 'message') return ' messages';
  return chosen.kind === 'member' ? chosen.name : String(chosen.ends);
}

/** The user's current selection on the stage. */
export class Choice implements ReactiveController {
  chosen: Chosen | null = null;
  /** Whether the open menu's More section is expanded. */
  showsMore = false;
  /** The member whose links show handles (menu buttons), or null if all links show them. */
  hub: string | null = null;
  /** Whether a large cluster shows a row for every member. */
  showsAllRows = false;
  #lastHub: string | null = null;
  /** The algorithm that the user selected during a lesson. It is reset when the algorithm in use changes. */
  #algorithm: { readonly shown: Algorithm; readonly inUse: Algorithm } | null = null;
  #inUse: Algorithm = 'raft';
  /** The lesson picture that the user dismissed to see the present. */
  #left: Picture | null = null;
  /** Resumes playback. Null unless the message panel paused it. */
  #resume: (() => void) | null = null;

  constructor(
    private readonly host: StageHost,
    readonly inFlight: () => readonly Flight[],
  ) {
    host.addController(this);
  }

  hostConnected(): void {
    document.addEventListener('pointerdown', this.#onPointer);
  }

  hostDisconnected(): void {
    document.removeEventListener('pointerdown', this.#onPointer);
  }

  /** Clears the selection if its member has left, and sets `hub` to the last selected member or else the leader. */
  follow({ members, leader }: Moment): void {
    const { chosen } = this;
    const involved = chosen?.kind === 'member' ? [chosen.name] : chosen?.kind === 'link' ? chosen.ends : [];
    if (!involved.every((name) => members.some((one) => one.name === name))) this.chosen = null;
    const isCrowded = isCrowd(members);
    const names = members.flatMap(({ name, kind }) => (kind === 'voter' || !isCrowded ? name : []));
    const hub = [this.#lastHub, leader, ...names].find((name) => name !== null && names.includes(name));
    this.hub = names.length <= ALL_HANDLES[isCrowded ? 'crowd' : 'ring'] ? null : (hub ?? null);
  }

  isChosen(thing: Chosen): boolean {
    return this.chosen !== null && openerOf(this.chosen) === openerOf(thing);
  }

  /** Toggles the menu of a member or link. */
  choose(chosen: Chosen): void {
    // Keep the selected link's handle visible, even if the leader changes.
    this.#lastHub = chosen.kind === 'member' ? chosen.name : this.hub;
    this.#open(this.isChosen(chosen) ? null : chosen);
  }

  /** Pauses the stage and shows the given message, by default the first one in flight. */
  chooseMessage(flight?: Flight): void {
    this.#stop();
    this.showPresent();
    this.#open({ kind: 'message', message: flight ?? this.inFlight()[0] ?? null });
    void this.host.updateComplete.then(() =>
      requestAnimationFrame(() =>
        this.host.renderRoot.querySelector('.panel')?.scrollIntoView({ block: 'nearest' }),
      ),
    );
  }

  /** Runs a button's actions. The button may disappear, so focus moves to the member or link that it acts on. */
  act(on: Chosen, actions: readonly Action[]): void {
    this.#open(null);
    this.#focus(on);
    // Actions apply to the present, so switch to the live view.
    this.showPresent();
    this.host.playback?.live();
    for (const action of actions) this.host.dispatchEvent(new ActionEvent(action));
  }

  toggleMore(): void {
    this.showsMore = !this.showsMore;
    this.host.requestUpdate();
  }

  /** Closes the menu or panel, and returns the focus to where it was opened. */
  readonly close = (): void => {
    if (this.chosen !== null) this.#focus(this.chosen);
    this.#open(null);
  };

  readonly onKey = (event: KeyboardEvent): void => {
    if (event.key !== 'Escape' || this.chosen === null) return;
    // Prevent Escape from also closing an enclosing dialog.
    event.preventDefault();
    this.close();
  };

  /** Closes the menu when the user presses outside it. */
  readonly #onPointer = (event: PointerEvent): void => {
    if (this.chosen === null || this.chosen.kind === 'message') return;
    const isWithin = (target: EventTarget): boolean =>
      target instanceof Element && target.matches('.menu, [data-name][aria-expanded="true"]');
    if (!event.composedPath().some(isWithin)) this.#open(null);
  };

  algorithmFor(inUse: Algorithm): Algorithm {
    this.#inUse = inUse;
    if (this.#algorithm?.inUse !== inUse || this.host.sentence === '') this.#algorithm = null;
    return this.#algorithm?.shown ?? inUse;
  }

  showAlgorithm(shown: Algorithm): void {
    this.#algorithm = { shown, inUse: this.#inUse };
    this.host.requestUpdate();
  }

  toggleRows(): void {
    this.showsAllRows = !this.showsAllRows;
    this.host.requestUpdate();
  }

  /**
   * The cluster's state when the lesson's current sentence appeared. Returns null if the cluster has not changed since,
   * or if the user has switched to the present.
   */
  heldPicture(): Picture | null {
    const { view, saidIn } = this.host;
    if (view === null || saidIn === null || saidIn === this.#left) return null;
    return essenceOf(view) === essenceOf(saidIn) ? null : saidIn;
  }

  showPresent(): void {
    this.#left = this.host.saidIn;
    this.host.requestUpdate();
  }

  #open(chosen: Chosen | null): void {
    this.chosen = chosen;
    this.showsMore = false;
    if (chosen !== null) this.showPresent();
    if (chosen?.kind !== 'message') {
      this.#resume?.();
      this.#resume = null;
    }
    this.host.requestUpdate();
  }

  #focus(chosen: Chosen): void {
    for (const opener of this.host.renderRoot.querySelectorAll<HTMLElement>('[data-name]'))
      if (opener.dataset['name'] === openerOf(chosen)) opener.focus({ preventScroll: true });
  }

  /** Pauses playback. In a live simulation, pauses the simulation itself so that the user can still drop messages. */
  #stop(): void {
    const { host } = this;
    const { playback } = host;
    if (playback === null || playback.isStill) return;
    if (playback.present !== null && playback.mode === 'live') {
      const steer = (what: 'pause' | 'play'): boolean =>
        host.dispatchEvent(new ActionEvent({ kind: 'steer', steer: { do: what } }));
      steer('pause');
      this.#resume = () => steer('play');
      return;
    }
    this.#resume = playback.mode === 'live' ? () => playback.live() : () => playback.play();
    playback.pause();
  }
}

/**
 * A fingerprint of the state that a lesson sentence can describe. It omits the followers' commit indexes, which lag
 * briefly and affect no sentence.
 */
function essenceOf({ nodes, rules, live }: Picture): string {
  const reports = live.nodes.map(({ role, term, detail: { votedFor, log } }) => [
    role,
    term,
    votedFor,
    log.last,
    log.terms.at(-1),
    role === 'leader' && log.commitIndex,
  ]);
  return JSON.stringify([
    nodes.map(({ state }) => state),
    rules.map(({ id }) => id),
    reports,
    live.calls?.at(-1),
  ]);
}
